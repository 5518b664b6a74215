"""Tells the supervisor of the attempts that SIGTERM or SIGINT has hit."""

import asyncio
import os
import signal
import subprocess
from typing import Any

from synod.worker.core.child.process import Call, Process
from synod.worker.core.safeguard import ChildSafeguard
from synod.worker.core.system.process_tree import STOP_SIGNALS
from synod.worker.safeguards._ownership.tracker import Tracker
from synod.worker.safeguards._wrap import Function, wrap
from synod.worker.safeguards.interruptions import NAME

#: How `subprocess` and shells report a death by SIGTERM or SIGINT.
_STOP_STATUSES = frozenset({-15, -2, 143, 130})


class InterruptedPrograms(ChildSafeguard):
    name = NAME

    def __init__(self, process: Process, tracker: Tracker) -> None:
        self._process = process
        self._tracker = tracker
        self._workers_handlers = _signal_handlers()
        self._key_by_pid: dict[int, int] = {}
        """The programs of running attempts that started before any stop signal, and whose end has not been seen."""
        wrap(subprocess.Popen, "__init__", self._start)
        wrap(subprocess.Popen, "wait", self._wait)
        wrap(subprocess.Popen, "poll", self._wait)
        wrap(asyncio.subprocess.Process, "wait", self._wait_async)
        wrap(os, "system", self._system)
        wrap(os, "kill", self._kill)
        wrap(os, "killpg", self._kill)

    def attempt_ended(self, call: Call) -> None:
        if self._key_by_pid:
            for pid, key in self._key_by_pid.copy().items():
                if key not in self._process.calls:
                    self._key_by_pid.pop(pid, None)
        if call.error is None or not self._process.shared.is_signalled:
            return
        # The attempt may have used a pool's processes, or a program that the modules or an earlier attempt started.
        if self._tracker.has_run_programs or _signal_handlers() != self._workers_handlers:
            self._process.send_note(self.name, call.run.key)

    def _exposed_key(self) -> int | None:
        """The key of the calling attempt, unless the signal has come already and can't hit a new program."""
        work = self._tracker.current()
        return None if work is None or self._process.shared.is_signalled else work.key

    def _program_ended(self, key: int | None, status: int) -> None:
        # A program may end before this process has handled the signal. Others, such as ffmpeg, pick their own status.
        is_interrupted = status in _STOP_STATUSES or (status != 0 and self._process.shared.is_signalled)
        if is_interrupted and key is not None and key in self._process.calls and not self._process.link.is_inherited:
            self._process.send_note(self.name, key)

    def _start(self, original: Function, program: subprocess.Popen[Any], /, *args: Any, **kwargs: Any) -> None:
        key = self._exposed_key()
        original(program, *args, **kwargs)
        if key is not None:
            self._key_by_pid[program.pid] = key

    def _wait(self, original: Function, program: subprocess.Popen[Any], /, *args: Any, **kwargs: Any) -> Any:
        status = original(program, *args, **kwargs)
        if status is not None:
            self._program_ended(self._key_by_pid.pop(program.pid, None), status)
        return status

    async def _wait_async(self, original: Function, program: asyncio.subprocess.Process) -> Any:
        status = await original(program)
        self._program_ended(self._key_by_pid.pop(program.pid, None), status)
        return status

    def _system(self, original: Function, /, *args: Any, **kwargs: Any) -> Any:
        key = self._exposed_key()
        status = original(*args, **kwargs)
        if status > 0:
            self._program_ended(key, os.waitstatus_to_exitcode(status))
        return status

    def _kill(self, original: Function, pid: int, number: int, /) -> None:
        """A handler that stops its own program expects the status."""
        if number != 0:
            self._key_by_pid.pop(abs(pid), None)
        original(pid, number)


def _signal_handlers() -> list[object]:
    return [signal.getsignal(number) for number in STOP_SIGNALS]
