"""Tells listeners how an attempt has ended, where its job's state can't: `Ignore` succeeds as a job, for example.

The worker collects the events that Celery would have sent, and the attempt keeps them as its progress value. A plain
success keeps nothing, so it costs the cluster nothing.
"""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Any

from synod._progress_values import MAX_VALUE_BYTES
from synod.celery._cluster import queue_prefix

if TYPE_CHECKING:
    from synod._secret_mask import SecretMask
    from synod.models import Attempt

Event = dict[str, Any]

_KEY = "celery.events"
_PLAIN_SUCCESS = ["task-started", "task-succeeded"]
# Results stay out of the cluster, and so do the fields of an application's own events.
_KEPT_FIELDS = {"exception", "traceback", "requeue", "terminated", "signum", "expired", "retries", "eta"}
_ERROR_FIELDS = ("exception", "traceback")
_MAX_EVENTS = 24


class EventRecord:
    """The events of one attempt."""

    def __init__(self) -> None:
        self._events: list[Event] = []
        self._task_id: str | None = None

    def add(self, type: str, **fields: object) -> None:
        """Takes the place of `Request.send_event`."""
        self._events.append({"type": type} | {name: fields[name] for name in _KEPT_FIELDS.intersection(fields)})

    def name_task(self, task_id: str, *, is_new: bool) -> None:
        """Records the id of a task that Celery has not sent, and that listeners therefore don't know."""
        self._task_id = task_id
        if is_new:
            self.add("task-received", retries=0)

    def encode(self, mask: SecretMask | None = None) -> str | None:
        """Returns None for a plain success. Texts are shortened, and then events left out, until the record fits."""
        if self._task_id is None and [event["type"] for event in self._events] == _PLAIN_SUCCESS:
            return None
        events, limit = self._events[-_MAX_EVENTS:], MAX_VALUE_BYTES
        if mask is not None:
            events = [_with_masked_error(event, mask) for event in events]
        while True:
            shortened = [{name: _shorten(value, limit) for name, value in event.items()} for event in events]
            record = {_KEY: shortened, "uuid": self._task_id, "prefix": queue_prefix()}
            text = json.dumps(record, separators=(",", ":"), default=str)
            if len(text) <= MAX_VALUE_BYTES:
                return text
            if limit > 100:
                limit = limit * 3 // 4
            else:
                events = events[1:]


def read_record(attempt: Attempt) -> list[Event] | None:
    """Returns None unless a worker with this queue prefix has left a record. A task may report other progress too."""
    if not attempt.progress_value or not attempt.progress_value.startswith(f'{{"{_KEY}":'):
        return None
    record = json.loads(attempt.progress_value)
    if record.get("prefix", "") != queue_prefix():
        return None
    identity = {"uuid": record["uuid"]} if record["uuid"] else {}
    return [event | identity for event in record[_KEY]]


def _with_masked_error(event: Event, mask: SecretMask) -> Event:
    return event | {name: mask.apply(str(event[name])) for name in _ERROR_FIELDS if event.get(name)}


def _shorten(value: object, limit: int) -> object:
    """Keeps both ends, because an exception starts with its type and a traceback ends with its cause."""
    if isinstance(value, str) and len(value) > limit:
        return f"{value[: limit // 4]} [...] {value[-limit * 3 // 4 :]}"
    return value
