"""Gets each record of `logging` into the attempt's log once, however the application has set up its own handlers."""

import logging
import os
import threading
import time
from collections.abc import Iterator
from contextlib import suppress
from logging.handlers import QueueHandler, QueueListener
from typing import Any, TextIO

from synod.worker.core.child.hooks import Function, wrap

_LOG_FORMAT = "%(levelname)s %(name)s: %(message)s"
_QUEUE_TIMEOUT_SECONDS = 1
_QUEUE_POLL_SECONDS = 0.001


class _ThreadState(threading.local):
    has_written = False
    """Whether the thread has written to `sys.stdout` or `sys.stderr` since it began to handle its latest record."""


thread_state = _ThreadState()


def capture_logging(stdout: TextIO, stderr: TextIO, default_level: str) -> None:
    """Makes the root logger write to stderr those records that none of the application's handlers print."""
    root = logging.getLogger()
    if not root.handlers and root.level == logging.WARNING:
        root.setLevel(default_level)
    if any(map(_prints, root.handlers)):
        return

    def handle(original: Function, logger: logging.Logger, record: logging.LogRecord) -> Any:
        thread_state.has_written = False
        return original(logger, record)

    def is_unprinted(record: logging.LogRecord) -> bool:
        # This covers handlers of any kind, such as Rich's, and takes their levels and filters into account.
        if thread_state.has_written:
            return False
        # A handler that was added to the root logger later gets the record after this one.
        if any(_prints(handler) for handler in root.handlers if handler is not fallback):
            return False
        return not any(
            record.levelno >= handler.level and _prints(handler)
            for handler in _handlers_below_root(record.name)
            if getattr(handler, "stream", None) not in (stdout, stderr)
        )

    wrap(logging.Logger, "handle", handle)
    fallback = logging.StreamHandler(stderr)
    fallback.setFormatter(logging.Formatter(_LOG_FORMAT))
    fallback.addFilter(is_unprinted)
    root.addHandler(fallback)


def printing_queues() -> list[Any]:
    """The queues from which a running `QueueListener` prints records."""
    return [listener.queue for listener in _listeners() if any(map(_prints, listener.handlers))]


def await_printed(queues: list[Any]) -> None:
    """Waits briefly for the listeners, so that an attempt's last records don't count as those of the next job."""
    deadline = time.monotonic() + _QUEUE_TIMEOUT_SECONDS
    while any(map(_has_records, queues)) and time.monotonic() < deadline:
        time.sleep(_QUEUE_POLL_SECONDS)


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


def _prints(handler: logging.Handler) -> bool:
    """Whether the handler writes to the process's stdout or stderr, also through a queue or /dev/stdout."""
    if isinstance(handler, QueueHandler):
        return any(
            _prints(inner)
            for listener in _listeners()
            if listener.queue is handler.queue
            for inner in listener.handlers
        )
    stream: Any = getattr(handler, "stream", None)
    with suppress(AttributeError, OSError, TypeError, ValueError):
        return any(os.path.sameopenfile(stream.fileno(), fd) for fd in (1, 2))
    return False


def _listeners() -> Iterator[QueueListener]:
    """Only the thread of a listener leads to it, unless `dictConfig` has created it."""
    for thread in threading.enumerate():
        owner = getattr(getattr(thread, "_target", None), "__self__", None)
        if isinstance(owner, QueueListener):
            yield owner
