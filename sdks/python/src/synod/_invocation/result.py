"""Encodes the result of an attempt once, although middleware gets to see it in between."""

from __future__ import annotations

import pickle
from collections.abc import Callable, Iterator
from typing import Any


class ResultEncoder:
    """Serves one attempt. Both methods raise InvalidResult."""

    def __init__(self, encode: Callable[[Any], bytes | None]) -> None:
        self._encode = encode
        self._data: bytes | None = None
        self._fingerprint: bytes | None = None

    def check(self, value: object) -> None:
        """Encodes what the handler has returned, so that middleware sees an invalid result."""
        # An iterator has no JSON form, but middleware may collect its items.
        if not isinstance(value, Iterator):
            self._data = self._encode(value)
            self._fingerprint = _fingerprint_of(value)

    def finish(self, value: object) -> bytes | None:
        """Returns the JSON of what the outermost middleware has returned. Only a changed result is encoded again."""
        is_unchanged = self._fingerprint is not None and self._fingerprint == _fingerprint_of(value)
        return self._data if is_unchanged else self._encode(value)


def _fingerprint_of(value: object) -> bytes | None:
    """Returns bytes that differ if the value differs, or None if there are none. The bytes are never unpickled.

    Comparing identities would miss a result that middleware has changed in place.
    """
    try:
        return pickle.dumps(value)
    except Exception:
        return None
