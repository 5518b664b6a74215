"""What the calls for a queue's limit keys have in common."""

from typing import Any

from synod.client._decode import decode
from synod.client._encode import encode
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
