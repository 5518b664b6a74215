"""Replaces large payloads by their references.

`encode` puts a `LargePayload` in place of each payload that needs the value store. That object has no JSON form of its
own, so no request can carry it without passing through `PayloadRefs`, which notes what has to be uploaded.
"""

import base64
import hashlib
import json
from dataclasses import dataclass, field
from typing import Any

from synod._value_limits import MAX_INLINE_PAYLOAD_BYTES, payload_size_problem
from synod.errors import InvalidArgumentError


@dataclass(frozen=True)
class LargePayload:
    data: bytes = field(repr=False)
    is_surplus: bool = False
    """Whether the payload is too large only together with the others of its request."""


class PayloadRefs:
    """Names the large payloads of one request. Equal payloads count as one."""

    def __init__(self) -> None:
        self.hashes: dict[bytes, str] = {}
        """The payloads that have been named, with their hashes."""
        self.has_surplus = False

    def ref_of(self, payload: LargePayload) -> dict[str, str]:
        """Return the JSON of a `ValueRef`."""
        data = payload.data
        self.has_surplus |= payload.is_surplus
        if data not in self.hashes:
            self.hashes[data] = hashlib.sha256(data).hexdigest()
        return {"sha256": self.hashes[data], "sizeBytes": str(len(data))}

    def dump(self, encoded: object) -> bytes:
        """Write what `encode` has returned as JSON."""
        return json.JSONEncoder(separators=(",", ":"), default=self._default).encode(encoded).encode()

    def _default(self, value: object) -> object:
        if not isinstance(value, LargePayload):
            raise TypeError(f"Object of type {type(value).__name__} is not JSON serializable")
        return self.ref_of(value)


def is_large(payload: object) -> bool:
    return isinstance(payload, bytes | bytearray) and len(payload) > MAX_INLINE_PAYLOAD_BYTES


def checked_large_payload(call: Any, path: str) -> LargePayload:
    """Takes a `HandlerTask` whose payload is large."""
    if problem := payload_size_problem(len(call["payload"]), is_secret=bool(call.get("secret_payload"))):
        error = InvalidArgumentError.for_field(path, f"the payload for {call.get('handler')} {problem}")
        error.reason = "PAYLOAD_TOO_LARGE"
        raise error
    if call.get("payload_ref") is not None:
        raise InvalidArgumentError.for_field(path, "give either payload or payload_ref, not both")
    return LargePayload(bytes(call["payload"]))


def with_inline_payloads(encoded: Any) -> Any:
    """Put the large payloads back into what `encode` has returned. Test clients keep them in their jobs."""
    if isinstance(encoded, list):
        return [with_inline_payloads(item) for item in encoded]
    if not isinstance(encoded, dict):
        return encoded
    inline = {name: with_inline_payloads(item) for name, item in encoded.items()}
    if isinstance(inline.get("payloadRef"), LargePayload):
        inline["payload"] = base64.b64encode(inline.pop("payloadRef").data).decode()
    return inline
