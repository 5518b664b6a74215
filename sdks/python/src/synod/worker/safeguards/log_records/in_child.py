"""Prints the records that none of the application's handlers print, and waits for those that pass through a queue."""

import logging
import os
import threading
import time
from collections.abc import Iterator
from contextlib import suppress
from logging.handlers import QueueHandler, QueueListener
from typing import Any

from synod.worker.core.child.process import Call, Process
from synod.worker.core.safeguard import ChildSafeguard
from synod.worker.safeguards._wrap import Function, wrap

_QUEUE_TIMEOUT_SECONDS = 1
_QUEUE_POLL_SECONDS = 0.001


class _ThreadState(threading.local):
    has_written = False
    """Whether the thread has written to `sys.stdout` or `sys.stderr` since it began to handle its latest record."""


class LogRecords(ChildSafeguard):
    name = "log-records"

    def __init__(self, process: Process) -> None:
        self._process = process
        self._output = process.output
        self._thread_state = _ThreadState()
        self._listeners: list[QueueListener] = []
        """The listeners that have been started and not stopped."""
        self._printing_queues: list[Any] = []
        wrap(QueueListener, "start", self._start_listener)
        wrap(QueueListener, "stop", self._stop_listener)
        wrap(type(self._output.stdout), "write", self._write)

    def process_started(self) -> None:
        # In a shared process, the wait for a queue would block other attempts.
        if not self._process.is_shared:
            self._printing_queues = [it.queue for it in self._listeners if any(map(self._prints, it.handlers))]
        fallback = self._output.log_handler
        if fallback in logging.root.handlers or not self._root_prints():
            wrap(logging.Logger, "handle", self._handle)
            fallback.addFilter(self._is_unprinted)
            logging.root.addHandler(fallback)

    def attempt_ended(self, call: Call) -> None:
        """Waits briefly for the listeners, so that an attempt's last records don't count as those of the next job."""
        if self._printing_queues:
            deadline = time.monotonic() + _QUEUE_TIMEOUT_SECONDS
            while any(map(_has_records, self._printing_queues)) and time.monotonic() < deadline:
                time.sleep(_QUEUE_POLL_SECONDS)

    def _start_listener(self, original: Function, listener: QueueListener) -> None:
        original(listener)
        self._listeners.append(listener)

    def _stop_listener(self, original: Function, listener: QueueListener) -> None:
        original(listener)
        with suppress(ValueError):
            self._listeners.remove(listener)

    def _write(self, original: Function, stream: object, text: str, /) -> Any:
        self._thread_state.has_written = True
        return original(stream, text)

    def _handle(self, original: Function, logger: logging.Logger, record: logging.LogRecord) -> Any:
        self._thread_state.has_written = False
        return original(logger, record)

    def _is_unprinted(self, record: logging.LogRecord) -> bool:
        # This covers handlers of any kind, such as Rich's, and takes their levels and filters into account.
        if self._thread_state.has_written:
            return False
        # A handler that was added to the root logger later gets the record after the worker's.
        if self._root_prints():
            return False
        return not any(
            record.levelno >= handler.level and self._prints(handler)
            for handler in _handlers_below_root(record.name)
            if getattr(handler, "stream", None) not in (self._output.stdout, self._output.stderr)
        )

    def _root_prints(self) -> bool:
        return any(self._prints(it) for it in logging.root.handlers if it is not self._output.log_handler)

    def _prints(self, handler: logging.Handler) -> bool:
        """Whether the handler writes to the process's stdout or stderr, also through a queue or /dev/stdout."""
        if isinstance(handler, QueueHandler):
            listeners = [listener for listener in self._listeners if listener.queue is handler.queue]
            return any(self._prints(inner) for listener in listeners for inner in listener.handlers)
        stream: Any = getattr(handler, "stream", None)
        with suppress(AttributeError, OSError, TypeError, ValueError):
            return any(os.path.sameopenfile(stream.fileno(), fd) for fd in (1, 2))
        return False


def _has_records(queue: Any) -> bool:
    """Only `queue.Queue` also counts the record that its listener is printing."""
    with suppress(Exception):
        return bool(getattr(queue, "unfinished_tasks", 0)) or not queue.empty()
    return False


def _handlers_below_root(name: str) -> Iterator[logging.Handler]:
    logger = logging.root.manager.loggerDict.get(name)
    while isinstance(logger, logging.Logger) and logger is not logging.root:
        yield from logger.handlers
        logger = logger.parent
