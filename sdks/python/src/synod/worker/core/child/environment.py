"""Undoes a handler's changes to `os.environ`, except for set-up that later jobs rely on."""

import dis
import inspect
import os
import sys
import time
from collections.abc import Callable, Iterator, Set
from types import CodeType, FrameType

from synod.worker.core.child import hooks

#: The modules that a write passes through on its way from the user's code.
_INTERMEDIATE_MODULES = frozenset({"os", "collections.abc", "_collections_abc", hooks.__name__, __name__})


class Environment:
    """Notes each write, because comparing the whole environment after each job would be slow."""

    def __init__(self, handler_codes: Set[CodeType]) -> None:
        self._handler_codes = handler_codes
        self._environ = os.environ
        self._initial = dict(os.environ)
        self._written: set[str] = set()
        self._set_up: dict[str, str] = {}
        """The values that set-up code has written since the process was last idle."""
        hooks.wrap(os, "putenv", self._write)
        hooks.wrap(os, "unsetenv", self._write)

    def is_intact(self) -> bool:
        return os.environ is self._environ and not (self._written and self._changed())

    def keep_set_up(self) -> None:
        """Makes the variables that set-up code has left part of the state that `restore` returns to."""
        while self._set_up:
            name, value = self._set_up.popitem()
            if self._environ.get(name) == value:
                self._initial[name] = value

    def restore(self) -> list[str]:
        """Returns the names of the variables that it has restored."""
        os.environ = self._environ  # noqa: B003
        names = self._changed()
        for name in names:
            if name in self._initial:
                self._environ[name] = self._initial[name]
            else:
                del self._environ[name]
        self._written.clear()
        self._set_up.clear()
        if "TZ" in names:
            time.tzset()
        return names

    def _changed(self) -> list[str]:
        return [name for name in self._written.copy() if not self._has_expected_value(name)]

    def _has_expected_value(self, name: str) -> bool:
        initial = self._initial.get(name)
        return self._environ.get(name) in (initial, self._set_up.get(name, initial))

    def _write(self, original: Callable[..., None], raw_name: str | bytes, *raw_value: str | bytes) -> None:
        original(raw_name, *raw_value)
        name = os.fsdecode(raw_name)
        value = os.fsdecode(raw_value[0]) if raw_value else None
        if any(code.co_filename.startswith("<frozen importlib") for code in _callers()):
            # A module that a handler imports runs only once, so later jobs need what it has set.
            if value is None:
                self._initial.pop(name, None)
            else:
                self._initial[name] = value
            return
        self._written.add(name)
        # Set-up adds a variable, or extends one such as PATH.
        if value is not None and self._initial.get(name, "") in value and self._may_run_once(next(_callers(), None)):
            self._set_up[name] = value

    def _may_run_once(self, code: CodeType | None) -> bool:
        """Whether a function looks like lazy set-up, which would not set its variable again for the next job."""
        if code is None:
            return False
        if any(instruction.opname == "STORE_GLOBAL" for instruction in dis.get_instructions(code)):
            return True
        if code in self._handler_codes or code.co_flags & inspect.CO_NESTED or code.co_name == "<lambda>":
            return False
        is_library = "-packages" in code.co_filename
        return is_library or set(code.co_varnames[: code.co_argcount + code.co_kwonlyargcount]) <= {"self", "cls"}


def _callers() -> Iterator[CodeType]:
    """Yields the functions on the stack, beginning with the one that writes the variable."""
    frame: FrameType | None = sys._getframe()
    while frame is not None:
        if frame.f_globals.get("__name__") not in _INTERMEDIATE_MODULES:
            yield frame.f_code
        frame = frame.f_back
