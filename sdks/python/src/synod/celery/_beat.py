"""Runs the scheduler of `--beat` in a fork of the process that runs the bootsteps."""

import signal
import sys
from typing import Any, NoReturn

from billiard import Process

from synod.worker.core.system import host, process_tree

# How long the scheduler may take to save its state, before it is killed.
_STOP_TIMEOUT_SECONDS = 3


class Beat:
    """Celery's own process for beat would outlive a killed worker, and close the files that the client uses.

    The process starts when this object is created.
    """

    def __init__(self, worker: Any) -> None:
        self._app = worker.app
        self._service = worker.beat.service
        self._process = Process(target=self._run, name="Beat")
        self._process.start()

    def request_stop(self) -> None:
        if self._process.is_alive():
            self._process.terminate()

    def stop(self) -> None:
        if self._process.is_alive():
            self._process.terminate()
            self._process.join(_STOP_TIMEOUT_SECONDS)
        if self._process.is_alive():
            process_tree.kill(self._process.pid)

    def _run(self) -> None:
        host.die_with_parent()
        signal.signal(signal.SIGTERM, _exit_once)
        self._app.set_default()
        self._app.set_current()
        self._service.start(embedded_process=True)


def _exit_once(*_: object) -> NoReturn:
    """A further SIGTERM must not interrupt the scheduler while it saves its state."""
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
    sys.exit(0)
