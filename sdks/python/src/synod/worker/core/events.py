"""Passes the ends of attempts to the application's listeners.

The supervisor runs no user code, and the process that ran an attempt may be gone. So an event goes to any child that is
ready. The supervisor keeps it until that child's listeners have returned, and sends it to another if the child dies.
"""

import asyncio
import logging
import time
from collections import deque
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any

from synod.worker.core import messages, outcome
from synod.worker.core.attempt import Attempt
from synod.worker.core.output.output_relay import Author
from synod.worker.generated import wire

_logger = logging.getLogger("synod.worker")

# How much may wait for the listeners. Beyond that, new events are dropped, so that jobs go on.
_MAX_PENDING_BYTES = 64 * 1024 * 1024
_OVERHEAD_BYTES = 1024
# Stored payloads and results have a limit of their own, so that one large event doesn't displace all small ones.
_MAX_PENDING_STORED_BYTES = 256 * 1024 * 1024
# A listener may itself be what crashes the processes.
_MAX_CRASHES = 3
_POLL_SECONDS = 0.02

_OUTCOMES = {
    wire.ATTEMPT_STATE_SUCCEEDED: "succeeded",
    wire.ATTEMPT_STATE_FAILED: "failed",
    wire.ATTEMPT_STATE_TIMED_OUT: "timedOut",
    wire.ATTEMPT_STATE_CANCELLED: "cancelled",
    wire.ATTEMPT_STATE_LOST: "lost",
}


@dataclass
class _Event:
    parts: Sequence[messages.Message]
    size_bytes: int
    stored_bytes: int
    author: Author
    crashes: int = 0


class Recipient:
    """One child, as a recipient of events."""

    def __init__(self, send: Callable[[Sequence[messages.Message]], None], is_usable: Callable[[], bool]) -> None:
        self.send = send
        self.is_usable = is_usable
        self.unacknowledged: deque[_Event] = deque()

    @property
    def author(self) -> Author | None:
        """The attempt whose event the child's listeners are handling."""
        return self.unacknowledged[0].author if self.unacknowledged else None


class Events:
    def __init__(self) -> None:
        self._observed_outcomes: set[str] = set()
        self._recipients: list[Recipient] = []
        self._unsent: deque[_Event] = deque()
        self._pending_count = 0
        self._pending_bytes = 0
        self._pending_stored_bytes = 0
        self._dropped_count = 0

    @property
    def has_listeners(self) -> bool:
        return bool(self._observed_outcomes)

    def add_recipient(self, recipient: Recipient, observed_outcomes: set[str]) -> None:
        self._observed_outcomes = observed_outcomes
        self._recipients.append(recipient)
        self._send()

    def remove_recipient(self, recipient: Recipient, *, has_crashed: bool) -> None:
        if recipient not in self._recipients:
            return
        self._recipients.remove(recipient)
        events = recipient.unacknowledged
        # Listeners get one event at a time, so only the first one can have caused a crash.
        if events and has_crashed:
            events[0].crashes += 1
            if events[0].crashes >= _MAX_CRASHES:
                job_id = events[0].author.job_id
                _logger.warning("An event of job %s is dropped, because its listeners' processes died.", job_id)
                self.acknowledged(recipient)
        self._unsent.extendleft(reversed(events))
        self._send()

    def attempt_ended(self, attempt: Attempt, end: wire.AttemptEnd) -> None:
        if not self._observed_outcomes or attempt.started_at_ms is None:
            return
        if end.waits_for_value_store and _lacks_payload(attempt):
            # The handler has not started.
            return
        fields = _fields_of(attempt, end, attempt.started_at_ms)
        if fields["outcome"] not in self._observed_outcomes:
            return
        event = _event_of(attempt, end, fields)
        lacks_stored_room = event.stored_bytes > 0 and self._pending_stored_bytes >= _MAX_PENDING_STORED_BYTES
        if self._pending_bytes >= _MAX_PENDING_BYTES or lacks_stored_room:
            if self._dropped_count == 0:
                _logger.warning("The listeners of on_attempt are too slow, so events are being dropped.")
            self._dropped_count += 1
            return
        self._pending_count += 1
        self._pending_bytes += event.size_bytes
        self._pending_stored_bytes += event.stored_bytes
        self._unsent.append(event)
        self._send()

    def acknowledged(self, recipient: Recipient) -> None:
        event = recipient.unacknowledged.popleft()
        self._pending_count -= 1
        self._pending_bytes -= event.size_bytes
        self._pending_stored_bytes -= event.stored_bytes
        if self._pending_count == 0:
            self.log_missed()

    async def wait_until_delivered(self, should_give_up: Callable[[], bool]) -> None:
        while self._pending_count and not should_give_up():
            await asyncio.sleep(_POLL_SECONDS)

    def log_missed(self) -> None:
        """Call it when no more events will be delivered, or when none is pending."""
        if missed := self._pending_count + self._dropped_count:
            _logger.warning("%d events have not reached the listeners of on_attempt.", missed)
        self._dropped_count = 0

    def _send(self) -> None:
        usable = [recipient for recipient in self._recipients if recipient.is_usable()]
        while usable and self._unsent:
            recipient = min(usable, key=lambda it: len(it.unacknowledged))
            recipient.unacknowledged.append(self._unsent.popleft())
            recipient.send(recipient.unacknowledged[-1].parts)


def _lacks_payload(attempt: Attempt) -> bool:
    return attempt.assignment.spec.handler.HasField("payload_ref") and attempt.stored_payload is None


def _event_of(attempt: Attempt, end: wire.AttemptEnd, fields: dict[str, Any]) -> _Event:
    result = attempt.large_value if end.HasField("result_ref") else None
    values = {"payload_text": attempt.stored_payload, "result_text": result}
    stored = {name: value for name, value in values.items() if value is not None}
    chunks = [chunk for number, value in enumerate(stored.values(), start=1) for chunk in value.to_messages(-number)]
    size_bytes = _OVERHEAD_BYTES + attempt.assignment.spec.ByteSize() + end.ByteSize()
    stored_bytes = sum(value.size_bytes for value in stored.values())
    return _Event([*chunks, messages.Notify(fields, tuple(stored))], size_bytes, stored_bytes, attempt.author)


def _is_last_try(assignment: wire.Assignment, end: wire.AttemptEnd) -> bool:
    if end.HasField("retry_advice"):
        return end.retry_advice.is_final
    if end.error_type in assignment.not_retried_errors:
        return True
    return assignment.tries_left == 1


def _fields_of(attempt: Attempt, end: wire.AttemptEnd, started_at_ms: int) -> dict[str, Any]:
    assignment, spec = attempt.assignment, attempt.assignment.spec
    fields: dict[str, Any] = {
        "job_id": assignment.job_id,
        "attempt": assignment.attempt,
        "handler": spec.handler.handler,
        "queue": spec.queue or "default",
        "labels": dict(spec.labels),
        "outcome": _OUTCOMES[end.outcome],
        "duration_ms": max(0, time.time_ns() // 1_000_000 - started_at_ms),
        "is_last_try": _is_last_try(assignment, end),
        "error_type": end.error_type,
        "message": end.message,
        "payload_text": spec.handler.payload.decode(errors="replace"),
        "result_text": end.result.decode(errors="replace"),
    }
    if outcome.is_snooze(end):
        if spec.mode == wire.EXECUTION_MODE_AT_MOST_ONCE and not end.waits_for_value_store:
            message = "it asked to snooze, but mode atMostOnce forbids running it again"
            fields.update(error_type="SnoozeRefused", message=message)
        else:
            fields.update(outcome="snoozed", error_type="", message="")
    return fields
