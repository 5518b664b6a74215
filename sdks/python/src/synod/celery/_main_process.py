"""Celery's main process. It lives as long as the worker, runs Celery's event loop, and forks the pool's processes."""

import multiprocessing
import os
import signal
import socket
import sys
from typing import Any

import billiard
from celery import signals
from celery.apps.worker import install_cry_handler, install_rdb_handler
from celery.exceptions import WorkerTerminate

from synod.celery._lifecycle import Lifecycle
from synod.worker.core import messages
from synod.worker.core.child import errors
from synod.worker.core.child.link import Link
from synod.worker.core.child.process import Process
from synod.worker.core.child.watched_forks import WatchedForks

_SHUTDOWN_SIGNALS = (signal.SIGTERM, signal.SIGINT, signal.SIGQUIT, signal.SIGHUP)


class MainProcess:
    def __init__(self, worker: Any, lifecycle: Lifecycle, process: Process, stops: Link) -> None:
        self._worker = worker
        self._lifecycle = lifecycle
        self._link = process.link
        self._stops = stops
        self._forks = WatchedForks(process, stops)
        self._pid = os.getpid()

    def serve(self) -> None:
        """Returns only in a new process of the pool. The main process exits."""
        for number in _SHUTDOWN_SIGNALS:
            signal.signal(number, self._forward_signal)
        install_cry_handler()
        install_rdb_handler()
        self._worker.set_process_status("-active-")
        self._lifecycle.start_before_pool()
        for link in (self._link, self._stops):
            # These readers only wake the loop, because a child could not return from inside a callback.
            self._worker.hub.add_reader(link.fileno(), lambda: None)
        count = 0
        with socket.socket(fileno=os.dup(self._stops.fileno())) as requests:
            # The application may have set a default timeout.
            requests.setblocking(True)
            while self._await_request(requests):
                count += 1
                signals.worker_before_create_process.send(sender=self._worker.pool)
                if self._forks.fork(socket.recv_fds(requests, bufsize=1, maxfds=6)[1]):
                    _name_process(count)
                    return
        self._lifecycle.stop()
        sys.exit(0)

    def _await_request(self, requests: socket.socket) -> bool:
        """Returns False if the supervisor wants no more processes."""
        while True:
            try:
                if self._link.has_buffered_data or self._link.wait_for_data(0):
                    if isinstance(message := self._link.receive(), messages.Exit):
                        return False
                    self._handle(message)
                elif self._stops.wait_for_data(0):
                    return bool(requests.recv(1, socket.MSG_PEEK))
                else:
                    self._worker.hub.run_once()
            except (Exception, SystemExit, KeyboardInterrupt) as error:
                self._stop_worker(error)

    def _handle(self, message: messages.Message) -> None:
        match message:
            case messages.Connected():
                self._lifecycle.start_after_pool()
                self._link.send(messages.Started())
            case messages.Signalled():
                self._lifecycle.signalled(message)
                handler = signal.getsignal(message.number)
                if callable(handler) and handler != self._forward_signal and not message.has_reached_main:
                    signal.raise_signal(message.number)

    def _stop_worker(self, error: BaseException) -> None:
        if self._link.is_inherited:
            raise error
        is_cold = isinstance(error, WorkerTerminate)
        self._lifecycle.is_cold |= is_cold
        is_success = isinstance(error, SystemExit) and not error.code
        self._link.send(messages.StopWorker(is_cold, None if is_success else errors.traceback_of(error)))

    def _forward_signal(self, number: int, _: object) -> None:
        """Applications stop their worker by signalling a task's parent, or the process that has sent `worker_ready`."""
        if os.getpid() == self._pid:
            self._link.send(messages.Signalled(int(number)))
        else:
            signal.signal(number, signal.SIG_DFL)
            signal.raise_signal(number)


def _name_process(number: int) -> None:
    """Log records have the name. The process is no daemon, so tasks may use `multiprocessing`."""
    for current in (billiard.current_process(), multiprocessing.current_process()):
        current.name = f"ForkPoolWorker-{number}"
        current._identity = (number,)
