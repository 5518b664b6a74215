"""Finds the limit key that all members of a chord share, which its body inherits.

Celery publishes the members one by one, and any of them may end last and send the body. So no message can carry the
answer. The sender keeps it in the result backend, with the rest of the chord's state: one result holds the first
member's key, and another says that a member has a different key. Each is stored before its member is sent.
"""

import threading
import uuid
from typing import Any

from celery import states

from synod.celery._call_stack import chords_being_sent


class _Headers(threading.local):
    def __init__(self) -> None:
        self.stored_keys: dict[str, str | None] = {}
        """By group id, for the headers that the thread is sending: the key that the body would get from them."""


_headers = _Headers()


def record_member(key: str | None, senders_key: str | None) -> None:
    """Takes the key of a task that is about to be sent, which may be a member of chords or of none."""
    stored_keys: dict[str, str | None] = {}
    for group_id, app in chords_being_sent().items():
        if group_id not in _headers.stored_keys:
            # The body gets the sender's key without any record.
            stored = None if key == senders_key else key
            if stored:
                app.backend.store_result(_result_id(group_id, "first"), stored, states.SUCCESS)
        elif (stored := _headers.stored_keys[group_id]) and stored != key:
            record_different_key(app.backend, group_id)
            stored = None
        stored_keys[group_id] = stored
    _headers.stored_keys = stored_keys


def record_different_key(backend: Any, group_id: str) -> None:
    backend.store_result(_result_id(group_id, "different"), True, states.SUCCESS)


def shared_key(backend: Any, group_id: str) -> str | None:
    key: str | None = backend.get_result(_result_id(group_id, "first"))
    return key if key and not backend.get_result(_result_id(group_id, "different")) else None


def _result_id(group_id: str, fact: str) -> str:
    return str(uuid.uuid5(uuid.NAMESPACE_URL, f"synod://limit-keys/{group_id}/{fact}"))
