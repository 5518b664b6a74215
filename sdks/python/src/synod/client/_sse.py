"""Parses a coordinator's server-sent events."""

import json
from typing import Any, NamedTuple


class ServerEvent(NamedTuple):
    id: str | None
    type: str
    data: Any
    """The parsed JSON, or None for an event that only moves the cursor or keeps the connection alive."""


class EventParser:
    """Splits bytes into events. It splits before decoding, because text also has line breaks at U+2028."""

    def __init__(self) -> None:
        self._incomplete = b""

    def feed(self, chunk: bytes) -> list[ServerEvent]:
        """Return the events that the chunk completes."""
        *blocks, self._incomplete = (self._incomplete + chunk).split(b"\n\n")
        # The block that opens every stream is advice for browsers, and no sign that the stream works.
        return [_parse(block.decode()) for block in blocks if not block.startswith(b"retry:")]


def _parse(block: str) -> ServerEvent:
    fields = {}
    for line in block.split("\n"):
        name, _, value = line.partition(":")
        fields[name] = value.removeprefix(" ")
    return ServerEvent(fields.get("id"), fields.get("event", ""), json.loads(fields.get("data", "null")))
