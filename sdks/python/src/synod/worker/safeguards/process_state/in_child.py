"""Decides when to compare the settings. Reading all of them would take longer than the rest of a short job."""

import asyncio
import os
import resource
import signal
import socket
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from synod._warnings import warn_once
from synod.worker.core.child.process import Call, Process
from synod.worker.core.messages import Retire
from synod.worker.core.safeguard import ChildSafeguard
from synod.worker.safeguards._imports import Imports, observe_imports
from synod.worker.safeguards._wrap import Function, wrap
from synod.worker.safeguards.process_state.settings import WORKING_DIRECTORY, Setting, setting_factories

#: The functions that change those settings which `_read_quick_settings` doesn't read.
_SETTERS = [
    (signal, ["signal", "pthread_sigmask", "alarm", "setitimer"]),
    (resource, ["setrlimit", "prlimit"]),
    (os, ["umask", "dup2", "closerange"]),
    (os, ["setuid", "seteuid", "setreuid", "setresuid", "setgid", "setegid", "setregid", "setresgid"]),
]
_LAST_STANDARD_FD = 2


class ProcessState(ChildSafeguard):
    name = "process-state"

    def __init__(self, process: Process) -> None:
        self._process = process
        self._factories = setting_factories(lambda: self._is_loop_broken or process.loop.is_closed())
        self._settings: list[Setting] = []
        self._quick_settings: object = None
        """The result of `_read_quick_settings` when all settings were last found intact."""
        self._was_setter_called = False
        self._may_change_while_idle = False
        self._was_loop_set = False
        self._default_pool: object = None
        self._is_loop_broken = False
        for module, names in _SETTERS:
            for name in names:
                if hasattr(module, name):
                    wrap(module, name, self._set)
        wrap(os, "close", self._close)
        # `asyncio.run` unsets the thread's event loop through the second module.
        for module in (asyncio, asyncio.events):
            wrap(module, "set_event_loop", self._set_event_loop)
        wrap(process.loop, "set_default_executor", self._set_default_pool)
        wrap(process.loop, "shutdown_default_executor", self._break_loop)
        wrap(process.loop, "close", self._set)
        wrap(ThreadPoolExecutor, "shutdown", self._shut_down_pool)

    def process_started(self) -> None:
        self._is_loop_broken = False
        self._settings = [create() for create in self._factories]
        self._quick_settings = self._read_quick_settings()
        observe_imports(Imports(), self._import)

    def attempt_started(self, call: Call) -> None:
        if self._was_loop_set and not self._process.is_shared:
            asyncio.set_event_loop(self._process.loop)
            self._was_loop_set = False
        if (self._was_setter_called or self._may_change_while_idle) and len(self._process.calls) == 1:
            self._restore(is_in_use=False)

    def attempt_ended(self, call: Call) -> None:
        # The variables in an error's traceback are freed later, and a stream among them then closes its descriptor.
        self._may_change_while_idle = call.error is not None
        if setting := self._restore(is_in_use=bool(self._process.calls)):
            self._process.retire(self.name, Retire(call.run.key, f"ended with a change to {setting}"))

    def _import(self, run_module: Callable[[], None]) -> None:
        """A module runs only once, so later jobs need its changes, also if a handler has imported it."""
        values_before = [setting.read() for setting in self._settings]
        was_alone = len(self._process.calls) <= 1
        try:
            run_module()
        finally:
            self._keep_changes(values_before, was_alone=was_alone)

    def _keep_changes(self, values_before: list[list[Any] | None], *, was_alone: bool) -> None:
        for index, (setting, before) in enumerate(zip(self._settings, values_before, strict=True)):
            if not setting.has_changed_since(before):
                continue
            if was_alone and len(self._process.calls) <= 1 and setting.accepts(before):
                self._settings[index] = self._factories[index]()
            else:
                # The import's change can't be told apart from that of an attempt.
                self._process.retire(self.name, Retire(None, f"changed {setting.name} during an import"))

    def _restore(self, *, is_in_use: bool) -> str | None:
        """Returns the name of a setting that stays changed, if there is one.

        With `is_in_use`, nothing is restored, because an attempt that is still running may have made the change.
        """
        if not self._was_setter_called and self._read_quick_settings() == self._quick_settings:
            return None
        changed = None
        for setting in self._settings:
            if setting.is_intact():
                continue
            if is_in_use or not setting.restore():
                changed = changed or setting.name
            elif setting.name == WORKING_DIRECTORY:
                self._warn_of_directory()
        if changed is None:
            self._quick_settings = self._read_quick_settings()
        # A running attempt may have called a setter during this comparison.
        self._was_setter_called = is_in_use or changed is not None
        return changed

    def _read_quick_settings(self) -> object:
        try:
            return (
                os.getcwd(),
                os.get_blocking(1),
                os.get_blocking(2),
                sys.getrecursionlimit(),
                socket.getdefaulttimeout(),
                (sys.stdin, sys.stdout, sys.stderr, sys.__stdin__, sys.__stdout__, sys.__stderr__),
                sys.stdin.closed,
                sys.__stdout__ and sys.__stdout__.closed,
                sys.__stderr__ and sys.__stderr__.closed,
            )
        except Exception:
            # A new object is equal to no earlier result.
            return object()

    def _warn_of_directory(self) -> None:
        warn_once(
            (self.name, WORKING_DIRECTORY),
            f"a handler changed the working directory, and the safeguard {self.name} has restored it for the next job: "
            "make a lasting change at the top of a module, or undo the change before the handler returns",
        )

    def _set(self, original: Function, /, *args: Any, **kwargs: Any) -> Any:
        try:
            return original(*args, **kwargs)
        finally:
            self._was_setter_called = True

    def _close(self, original: Function, /, fd: int) -> None:
        original(fd)
        if fd <= _LAST_STANDARD_FD:
            self._was_setter_called = True

    def _set_event_loop(self, original: Function, /, loop: object) -> None:
        original(loop)
        self._was_loop_set = True

    def _set_default_pool(self, original: Function, /, executor: object) -> None:
        original(executor)
        self._default_pool = executor

    def _break_loop(self, original: Function, /, *args: Any, **kwargs: Any) -> Any:
        self._is_loop_broken = self._was_setter_called = True
        return original(*args, **kwargs)

    def _shut_down_pool(self, original: Function, pool: object, /, *args: Any, **kwargs: Any) -> None:
        if pool is self._default_pool:
            self._is_loop_broken = self._was_setter_called = True
        original(pool, *args, **kwargs)
