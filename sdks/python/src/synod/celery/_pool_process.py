"""Makes a child start, react to signals and exit as a process of Celery's prefork pool does."""

import os
import signal
import sys
import time
from collections.abc import Callable
from functools import partial
from typing import Any, NoReturn

from billiard.common import reset_signals
from celery.concurrency.prefork import process_destructor, process_initializer
from celery.exceptions import SoftTimeLimitExceeded

from synod.worker.core.child.process import Process

# How long after a process the supervisor may get a SIGTERM that a service manager sends to all of them.
_GROUP_SIGNAL_SECONDS = 1
_POLL_SECONDS = 0.01


def announce_exit(exit_code: int) -> None:
    """Sends `worker_process_shutdown`."""
    process_destructor(os.getpid(), exit_code)
    # Sentry sends its last events from a patch of billiard's loop, which doesn't run here.
    if sentry := sys.modules.get("sentry_sdk"):
        sentry.flush()


class PoolProcess:
    def __init__(self, worker: Any, process: Process) -> None:
        self._worker = worker
        self._process = process
        self._runs_task = False
        self._exit_code: int | None = None
        """Set when a signal has raised SystemExit in the current task."""

    def start(self) -> None:
        app = self._worker.app
        process_initializer(app, self._worker.hostname)
        reset_signals(self._terminate)
        signal.signal(signal.SIGUSR1, self._raise_soft_limit)
        signal.signal(signal.SIGINT, signal.SIG_IGN)
        if not self._process.is_shared:
            for task in app.tasks.values():
                task.__trace__ = partial(self._trace, task.__trace__)

    def exit(self, exit_code: int) -> NoReturn:
        """Waits for no thread, and leaves the `atexit` functions to the main process."""
        try:
            announce_exit(exit_code)
            self._process.output.flush()
        finally:
            os._exit(exit_code)

    def _trace(self, tracer: Callable[..., Any], *arguments: Any) -> Any:
        self._exit_code = None
        try:
            self._runs_task = True
            return tracer(*arguments)
        except (SystemExit, KeyboardInterrupt):
            # The task's own handler may have turned the signal into this error.
            was_signalled = self._exit_code is not None or self._process.shared.is_terminated
            if was_signalled and not self._process.link.is_inherited:
                self.exit(self._exit_code or 1)
            raise
        finally:
            self._runs_task = self._process.shared.is_terminated = False

    def _terminate(self, number: int, _: object) -> None:
        is_fork = self._process.link.is_inherited
        if number == signal.SIGTERM and not is_fork and self._is_for_whole_worker():
            return
        # A second signal ends a task that has caught the SystemExit.
        signal.signal(number, signal.SIG_DFL)
        if not self._runs_task and not is_fork:
            self.exit(number)
        self._exit_code = number
        sys.exit(number)

    def _is_for_whole_worker(self) -> bool:
        shared = self._process.shared
        deadline = time.monotonic() + _GROUP_SIGNAL_SECONDS
        while not (shared.is_terminated or shared.is_worker_stopping) and time.monotonic() < deadline:
            time.sleep(_POLL_SECONDS)
        return shared.is_worker_stopping and not shared.is_terminated

    def _raise_soft_limit(self, *_: object) -> None:
        if self._runs_task:
            raise SoftTimeLimitExceeded
