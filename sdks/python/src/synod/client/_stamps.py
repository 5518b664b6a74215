"""Keeps a recent stamp for a client's writes. A stamp tells the cluster how old a write's first try can be."""

import math

from synod._clock import monotonic_seconds

NO_STAMP = "0"
"""What a cluster sends while its feature level is too low for writes with an identity."""

_FRESH_FOR_SECONDS = 5.0
"""How long new writes use one stamp. The older a write's stamp is, the sooner a busy cluster refuses its retries."""

_FRESH_FOR_WRITES = 1_000
"""How many writes use one stamp. It is a small share of the writes that a cluster remembers."""


class Stamps:
    """Threads share this object without a lock, which a fork could leave locked. A race only costs an extra request."""

    def __init__(self) -> None:
        self._latest = (NO_STAMP, -math.inf)
        self._writes_left = 0

    def take(self) -> str | None:
        """Return the stamp for a new write, or None if one must be fetched."""
        self._writes_left -= 1
        stamp, fresh_until = self._latest
        return stamp if self._writes_left > 0 and monotonic_seconds() < fresh_until else None

    def keep(self, stamp: str) -> None:
        self._latest = (stamp, monotonic_seconds() + _FRESH_FOR_SECONDS)
        self._writes_left = _FRESH_FOR_WRITES

    def forget(self) -> None:
        self._latest = (NO_STAMP, -math.inf)
