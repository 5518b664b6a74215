"""The worker's lease: its permission to run attempts. All times are seconds of `time.monotonic`."""

import math

_KILL_BUDGET_MS = 500
_CLOCK_DRIFT = 1 / 500
_MIN_MARGIN_MS = 700


def lease_seconds(lost_after_ms: int) -> float:
    """How long an attempt may run after the worker sent the last heartbeat that was acknowledged."""
    margin_ms = max(_MIN_MARGIN_MS, _KILL_BUDGET_MS + lost_after_ms * _CLOCK_DRIFT)
    return (lost_after_ms - margin_ms) / 1000


class Lease:
    def __init__(self) -> None:
        self.renewed_at = -math.inf
        """When the last acknowledged heartbeat was sent."""
        self.hello_at = -math.inf
        """When the worker asked to open its current session."""
        self._longest_gap = 0.0

    def hello_sent(self, now: float) -> None:
        self.hello_at = now
        self._longest_gap = 0.0

    def renew(self, sent_at: float, now: float) -> None:
        self._longest_gap = self.longest_gap(now)
        self.renewed_at = max(self.renewed_at, sent_at)

    def longest_gap(self, now: float) -> float:
        """The longest time without a renewal in this session.

        An assignment with a shorter lease may have been stuck in the connection while its job moved to another worker.
        """
        return max(self._longest_gap, now - max(self.renewed_at, self.hello_at))
