"""Submits the members of a group, or of a chord's header, in batches.

Celery publishes members one by one, and has no signal for a group's start or end. But it holds a producer as a context
manager for exactly that time, so this module extends the producer's `__enter__` and `__exit__`. Wrapping the group's
own method would miss a process's first group, because Celery imports the transport only from inside that method.
"""

from __future__ import annotations

import sys
import threading
from contextvars import copy_context
from types import FrameType
from typing import TYPE_CHECKING, Any

from kombu import Producer

from synod.celery._errors import as_broker_errors
from synod.celery._messages import TaskMessage
from synod.celery._submission import submit_jobs

if TYPE_CHECKING:
    from synod.models import JobSpec

_MAX_JOBS = 500
_MAX_PAYLOAD_BYTES = 1024 * 1024
_MAX_WAIT_SECONDS = 0.1


class Batch:
    """The members of one group that have not been submitted yet."""

    def __init__(self, group_call: FrameType, producer: Any) -> None:
        self.group_call = group_call
        self.producer = producer
        self.has_sent_first = False
        """The first member is sent like any task, so that kombu's retry policy applies if the cluster is down."""
        self._lock = threading.RLock()
        self._specs: list[JobSpec] = []
        self._payload_bytes = 0
        self._timer: threading.Timer | None = None
        self._error: BaseException | None = None

    def add(self, message: TaskMessage) -> None:
        """Raises the error of any submission that has failed so far."""
        spec = message.job_spec()
        with self._lock:
            if self._error:
                raise self._error
            self._specs.append(spec)
            self._payload_bytes += len(spec["handler"]["payload"])
            if len(self._specs) >= _MAX_JOBS or self._payload_bytes >= _MAX_PAYLOAD_BYTES:
                self.flush()
            elif self._timer is None:
                self._submit_soon()

    def flush(self) -> None:
        """Returns when all members that have been added are durable."""
        self._submit()
        if self._error:
            raise self._error

    def _submit_soon(self) -> None:
        """A group's generator may be slow, or even wait for the results of earlier members."""
        self._timer = threading.Timer(_MAX_WAIT_SECONDS, copy_context().run, [self._submit])
        try:
            self._timer.start()
        except RuntimeError:
            # Python starts no threads while it exits.
            self.flush()

    def _submit(self) -> None:
        with self._lock:
            if self._timer:
                self._timer.cancel()
                self._timer = None
            if not self._specs:
                return
            specs, self._specs = self._specs, []
            self._payload_bytes = 0
            try:
                with as_broker_errors(is_repeatable=False):
                    submit_jobs(specs)
            except BaseException as error:
                # The sender's thread raises it, also if the timer's thread has met it.
                self._error = error


batches_by_connection: dict[object, Batch] = {}
"""Has an entry while Celery holds the connection for a group. Other transports never add to their batches."""


def _group_call(frame: FrameType | None) -> FrameType | None:
    """Finds the outermost call that sends a group, with only Celery's own code between that call and the frame.

    So a chain in a group joins the group's batch, but a `delay()` in a generator or a signal's receiver doesn't.
    """
    call = None
    while frame and frame.f_globals.get("__name__", "").startswith("celery."):
        if frame.f_code.co_name == "_apply_tasks":
            call = frame
        frame = frame.f_back
    return call


def batch_groups() -> None:
    """Extends kombu's producers. Call it once."""
    enter, leave = Producer.__enter__, Producer.__exit__

    def enter_with_batch(producer: Any) -> Any:
        if call := _group_call(sys._getframe(1)):  # noqa: TID251 (only to tell a group from a single task)
            begun = (batch for batch in list(batches_by_connection.values()) if batch.group_call is call)
            batches_by_connection[producer.connection] = next(begun, None) or Batch(call, producer)
        return enter(producer)

    def leave_with_batch(producer: Any, *error: object) -> None:
        batch = batches_by_connection.pop(producer.connection, None)
        leave(producer, *error)
        if batch and batch.producer is producer:
            batch.flush()

    Producer.__enter__ = enter_with_batch
    Producer.__exit__ = leave_with_batch
