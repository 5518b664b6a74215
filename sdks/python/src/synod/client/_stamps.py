"""Keeps a recent stamp for a client's writes. A stamp tells the cluster how old a write's first try can be."""

import math

from synod._clock import monotonic_seconds

NO_STAMP = "0"
"""What a cluster below feature level 18 has instead of a stamp. Its writes have no identity."""

_FRESH_FOR_SECONDS = 5.0
"""How long new writes use one stamp. The older a write's stamp is, the sooner a busy cluster refuses its retries."""


class Stamps:
    """Threads share this object without a lock, which a fork could leave locked. A race only costs an extra request."""

    def __init__(self) -> None:
        self._latest = (NO_STAMP, -math.inf)

    def fresh(self) -> str | None:
        """Return None if a stamp must be fetched."""
        stamp, fresh_until = self._latest
        return stamp if monotonic_seconds() < fresh_until else None

    def keep(self, stamp: str) -> None:
        self._latest = (stamp, monotonic_seconds() + _FRESH_FOR_SECONDS)

    def forget(self) -> None:
        self._latest = (NO_STAMP, -math.inf)
