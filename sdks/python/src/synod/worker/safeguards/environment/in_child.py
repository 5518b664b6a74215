"""Notes each write to `os.environ`, because comparing the whole environment after each job would be slow."""

import os
from dataclasses import dataclass, field

from synod.worker.core.child.process import Call, Process
from synod.worker.core.messages import Retire
from synod.worker.core.safeguard import ChildSafeguard
from synod.worker.safeguards._imports import Imports, observe_imports
from synod.worker.safeguards._ownership.tracker import INFRASTRUCTURE, Tracker
from synod.worker.safeguards._wrap import Function, wrap
from synod.worker.safeguards.environment import NAME


@dataclass
class _Variable:
    """A variable that has been written outside of an import."""

    initial: str | None
    current: str | None = None
    """The value that programs inherit. After a direct call of `os.putenv`, `os.environ` has another one."""
    writers: set[int] = field(default_factory=set)
    """The keys of the attempts that may have written it. Each of them may still undo its change."""


class Environment(ChildSafeguard):
    name = NAME

    def __init__(self, process: Process, tracker: Tracker) -> None:
        self._process = process
        self._tracker = tracker
        self._environ = os.environ
        self._written: dict[str, _Variable] = {}
        self._imports = Imports()

    def process_started(self) -> None:
        self._environ = os.environ
        # `os.environ` calls these two functions before it changes its own data.
        wrap(os, "putenv", self._write)
        wrap(os, "unsetenv", self._write)
        # From Python 3.15, `os.environ.clear` calls `_clearenv` instead of `unsetenv`, where the system has it.
        if hasattr(os, "_clearenv"):
            wrap(os, "_clearenv", self._clear)
        observe_imports(self._imports)

    def attempt_ended(self, call: Call) -> None:
        if not self._written and os.environ is self._environ:
            return
        if names := self._take_changes():
            self._process.send_note(self.name, call.run.key, names)
            self._process.retire(self.name, Retire(call.run.key, "changed os.environ", is_routine=True))

    def _take_changes(self) -> list[str]:
        """Returns the names of the variables that stay changed, although all of their writers have ended."""
        changed: set[str] = set()
        for name, variable in self._written.copy().items():
            if variable.writers.isdisjoint(self._process.calls):
                self._written.pop(name, None)
                if variable.current != variable.initial:
                    changed.add(name)
        if os.environ is not self._environ:
            changed.update(name for name, _ in os.environ.items() ^ self._environ.items())
        return sorted(changed)

    def _write(self, original: Function, raw_name: str | bytes, /, *value: str | bytes) -> None:
        original(raw_name, *value)
        name = os.fsdecode(raw_name)
        previous = self._environ.get(name)
        if not self._imports.is_running:
            written = self._written.setdefault(name, _Variable(previous))
            written.current = os.fsdecode(value[0]) if value else None
            written.writers.update(self._possible_writers())
        elif (variable := self._written.get(name)) and variable.initial == variable.current:
            # A job has undone its own change, so the import's value is the one that later jobs must find.
            self._written.pop(name, None)

    def _clear(self, original: Function) -> None:
        for name in self._environ:
            os.unsetenv(name)
        original()

    def _possible_writers(self) -> list[int]:
        """A write by code that no attempt has started counts for all running attempts."""
        work = self._tracker.current()
        return list(self._process.calls) if work is None or work is INFRASTRUCTURE else [work.key]
