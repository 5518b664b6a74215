"""Hands one message to Celery. This module plays the pool, so Celery's `Request` decides what each outcome means."""

import logging
import os
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

from billiard.einfo import ExceptionInfo, ExceptionWithTraceback
from celery import signals, states
from celery.app import trace
from celery.app.task import Context
from celery.backends.base import DisabledBackend
from celery.exceptions import TaskRevokedError, TimeLimitExceeded, WorkerLostError
from celery.utils.imports import symbol_by_name
from celery.worker.state import revoked
from kombu.serialization import prepare_accept_content

import synod
from synod.celery._event_record import EventRecord
from synod.celery._limits import hard_limit_seconds, time_limits
from synod.celery._logging import log_receipt
from synod.celery._messages import TaskMessage
from synod.celery._transport import publisher

_logger = logging.getLogger("synod.celery")


class Delivery:
    """`run` and the reports of a crash or a loss return the error that the job shows, or None for a success."""

    def __init__(self, worker: Any, task: Any, message: TaskMessage, events: EventRecord | None = None) -> None:
        self._worker = worker
        self._task = task
        self._message = message
        received = message.to_kombu(prepare_accept_content(worker.app.conf.accept_content))
        try:
            self._request = symbol_by_name(task.Request)(
                received, app=worker.app, task=task, hostname=worker.hostname, on_reject=self._rejected
            )
        except Exception as error:
            task.backend.mark_as_failure(message.task_id, error)
            raise
        if events is not None:
            self._request.send_event = events.add
        self._is_received = False
        self.has_raised_expected_error = False
        """Whether `run` has ended with an error in the task's `throws`."""

    def receive(self) -> None:
        """Logs the task and sends `task_received`, unless this delivery has already done so."""
        if not self._is_received:
            self._is_received = True
            log_receipt(self._request)
            signals.task_received.send(sender=self._worker.consumer, request=self._request)

    def run(self) -> BaseException | None:
        request = self._request
        if request.expires and request.maybe_expire():
            self.report_revocation(is_first_report=False)
            return TaskRevokedError("expired")
        self.receive()
        request.on_accepted(os.getpid(), time.monotonic())
        args, kwargs, embedded = request.message.payload
        fields = {**request.request_dict, **(embedded or {}), "is_eager": False}
        try:
            with time_limits(request):
                value, info, runtime, text = trace.trace_task(self._task, request.id, args, kwargs, fields)
        except synod.Cancelled:
            raise
        except BaseException as error:
            # The tracer stores no result for errors such as asyncio's CancelledError, and leaves them to the pool.
            if isinstance(error, SystemExit | KeyboardInterrupt) or not self._can_store(error):
                return self.report_crash(f"the task raised {error!r}", 0)
            return self._report_failure(error)
        _call_back(request.on_success, (True, _unwrapped(value), runtime) if info else (False, text, runtime))
        if info and info.state == states.FAILURE:
            # If `throws` is invalid, Celery has run into the same TypeError, and has made it the task's outcome.
            with suppress(TypeError):
                self.has_raised_expected_error = isinstance(info.retval, self._task.throws)
        return None if info is None or info.state == states.IGNORED else info.retval

    def report_crash(self, cause: str, ran_seconds: float) -> BaseException | None:
        if (state := self._stored_state()) == states.SUCCESS:
            self._request.send_event("task-succeeded")
            return None
        limit = hard_limit_seconds(self._request)
        if 0 < limit <= ran_seconds:
            # Celery's pool makes both calls, and its versions divide the work between them differently.
            timeout = self._report_failure(TimeLimitExceeded(limit))
            _call_back(self._request.on_timeout, soft=False, timeout=limit)
            return timeout
        error: BaseException = WorkerLostError(cause)
        is_settled = state in states.READY_STATES and not self._task.acks_late
        return error if is_settled else self._report_failure(error)

    def report_revocation(self, *, is_first_report: bool) -> None:
        """Reporting a task twice would count it twice in its chord, so a stored outcome normally ends the matter.

        But a worker on Redis stores REVOKED as soon as it gets a revocation, and tells the chord only when it discards
        the task. A task that has moved from Redis in between still needs its first report.
        """
        request, state = self._request, self._stored_state()
        if state not in states.READY_STATES or (state == states.REVOKED and is_first_report):
            revoked.add(request.id)
            request.revoked()
        revoked.discard(request.id)

    def report_termination(self, signal_number: int | None) -> None:
        request, state = self._request, self._stored_state()
        if state not in states.READY_STATES:
            request.time_start = time.time()
            request.terminate(SimpleNamespace(terminate_job=lambda *_: None), signal_number)
        elif signal_number is not None and state != states.REVOKED:
            # The task has handled the signal, and the outcome that it has stored stays.
            context = Context(request.request_dict)
            signals.task_revoked.send(self._task, request=context, terminated=True, signum=signal_number, expired=False)

    def _can_store(self, error: BaseException) -> bool:
        """Older versions of Celery encode only an `Exception`, and would leave the task pending after any other."""
        return isinstance(error, Exception) or self._task.backend.encode_result(error, states.FAILURE) is not error

    def _report_failure(self, error: BaseException) -> BaseException:
        try:
            raise error
        except BaseException:
            _call_back(self._request.on_failure, _unwrapped(ExceptionInfo()))
        return error

    def _rejected(self, _logger: object, _connection_errors: object, requeue: bool) -> None:
        if requeue:
            publisher.get()(replace(self._message, is_redelivered=True))

    def _stored_state(self) -> str | None:
        # Celery renews Django's database connections only around a task, and the backend may use one of them.
        _close_old_django_connections()
        backend = self._task.backend
        return None if isinstance(backend, DisabledBackend) else backend.get_state(self._message.task_id)


def _close_old_django_connections() -> None:
    """Packages such as Sentry import Django wherever it is installed, so only its settings show that it is in use."""
    conf, db = sys.modules.get("django.conf"), sys.modules.get("django.db")
    if conf and db and conf.settings.configured:
        db.close_old_connections()


def _unwrapped(info: Any) -> Any:
    """Celery's pool pickles a failure, which leaves the error itself in place of its wrapper."""
    if isinstance(info, ExceptionInfo) and isinstance(info.exception, ExceptionWithTraceback):
        info.exception = info.exception.exc
    return info


def _call_back(callback: Callable[..., object], *args: object, **kwargs: object) -> None:
    """As in Celery's pool, an error in a method of the request changes no outcome."""
    try:
        callback(*args, **kwargs)
    except Exception:
        _logger.exception("Celery could not handle the end of a task.")
