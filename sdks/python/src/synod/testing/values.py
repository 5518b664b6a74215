"""The values that a test has uploaded itself. Other large payloads and results simply stay in their jobs."""

import hashlib

from synod.client._request import value_upload
from synod.errors import NotFoundError
from synod.models import ValueRef


class InMemoryValues:
    def __init__(self) -> None:
        self._values: dict[str, bytes] = {}

    def add(self, data: bytes) -> ValueRef:
        # This applies the checks of the real client.
        value_upload(data)
        sha256 = hashlib.sha256(data).hexdigest()
        self._values[sha256] = bytes(data)
        return {"sha256": sha256, "size_bytes": len(data)}

    def read(self, ref: ValueRef) -> bytes:
        if ref["sha256"] not in self._values:
            raise NotFoundError(f"this client has not uploaded the value {ref['sha256']}", reason="VALUE_UNKNOWN")
        return self._values[ref["sha256"]]
