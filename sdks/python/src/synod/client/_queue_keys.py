"""What the calls for queues, named limits and their limit keys have in common."""

from datetime import timedelta
from typing import Any

from synod.client._bulk import OMITTED
from synod.client._decode import decode
from synod.client._encode import encode, to_milliseconds
from synod.errors import InvalidArgumentError
from synod.models import QueueKey


def checked_limit_key(limit_key: str | None) -> str:
    """Return the key as plain text, or raise `InvalidArgumentError` if it is empty, None or no text."""
    if limit_key in (None, ""):
        raise InvalidArgumentError.for_field("limit_key", "is empty or None: give a key")
    text: str = encode("JobSpec", {"limit_key": limit_key})["limitKey"]
    return text


def decode_key(key: dict[str, Any], partial: bool) -> QueueKey:
    """`partial` is the field of the response that contains the key."""
    return decode(QueueKey, {**key, "partial": partial})


def pause_body(reason: str, for_: timedelta | None) -> dict[str, object]:
    if for_ is None:
        problem = "is None, which would pause without an end: give a timedelta, or leave it out"
        raise InvalidArgumentError.for_field("for_", problem)
    return {"reason": reason, "forMs": None if for_ is OMITTED else to_milliseconds(for_, "for_")}
