"""Gives the application's log handlers the records that Celery's own worker would, and each job its output."""

import logging
import sys
from typing import Any

from celery.app import trace
from celery.app.defaults import DEFAULTS
from celery.utils.log import ColorFormatter, LoggingProxy, get_logger, mlevel

from synod.worker.core.child.output import Output

_redirected = get_logger("celery.redirected")
_strategy = get_logger("celery.worker.strategy")


def complete_logging(worker: Any, output: Output) -> None:
    """Call it when Celery's worker has set up the loggers."""
    for handler in (*logging.root.handlers, *logging.getLogger("celery.task").handlers):
        # Celery logs to the original stderr, which can't tell the attempts of a shared process apart.
        if isinstance(handler, logging.StreamHandler) and handler.stream is sys.__stderr__:
            handler.setStream(output.stderr)
    if worker.redirect_stdouts and not worker._custom_logging:
        _redirect_output(mlevel(worker.redirect_stdouts_level), output)


def log_receipt(request: Any) -> None:
    if _strategy.isEnabledFor(logging.INFO):
        data = {
            "id": request.id,
            "name": request.name,
            "args": request.argsrepr,
            "kwargs": request.kwargsrepr,
            "eta": request.eta,
        }
        _strategy.info(trace.LOG_RECEIVED, data, extra={"data": data})


def _redirect_output(level: int, output: Output) -> None:
    """A printed line reaches the console once: in the application's own format if it has one, or else as it is."""
    consoles = (output.stdout, output.stderr, sys.__stdout__, sys.__stderr__)
    is_formatted = False
    for handler in (*logging.root.handlers, *logging.getLogger("celery").handlers, *_redirected.handlers):
        if getattr(handler, "stream", None) not in consoles:
            continue
        if _is_celerys_default(handler):
            handler.addFilter(lambda record: record.name != _redirected.name)
        elif level >= handler.level and _redirected.isEnabledFor(level):
            is_formatted = True
    sys.stdout = _RedirectedStream(output.stdout, level, passes_text_on=not is_formatted)
    sys.stderr = _RedirectedStream(output.stderr, level, passes_text_on=not is_formatted)


def _is_celerys_default(handler: logging.Handler) -> bool:
    formatter: Any = handler.formatter
    has_default_format = type(formatter) is ColorFormatter and formatter._fmt == DEFAULTS["worker_log_format"]
    return has_default_format and not handler.filters


class _RedirectedStream(LoggingProxy):
    def __init__(self, stream: Any, level: int, *, passes_text_on: bool) -> None:
        self._stream = stream
        self._passes_text_on = passes_text_on
        super().__init__(_redirected, level)

    def __getattr__(self, name: str) -> Any:
        """Offers `fileno`, `buffer` and whatever else Celery's proxy lacks."""
        return getattr(self._stream, name)

    def write(self, data: str | bytes) -> int:
        if self._passes_text_on:
            self._stream.write(data.decode(errors="replace") if isinstance(data, bytes) else data)
        super().write(data)
        return len(data)

    def flush(self) -> None:
        self._stream.flush()
