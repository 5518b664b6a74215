"""The worker's lease: its permission to run attempts. All times are seconds of `time.monotonic`."""

import math
from dataclasses import dataclass

_KILL_BUDGET_MS = 500
_CLOCK_DRIFT = 1 / 500
_MIN_MARGIN_MS = 700


def lease_seconds(lost_after_ms: int) -> float:
    """How long an attempt may run after the worker sent the last heartbeat that was acknowledged."""
    margin_ms = max(_MIN_MARGIN_MS, _KILL_BUDGET_MS + lost_after_ms * _CLOCK_DRIFT)
    return (lost_after_ms - margin_ms) / 1000


@dataclass
class Contact:
    """How steadily the cluster has heard from the worker since the Hello of one session."""

    last_at: float
    """When the worker sent the Hello, or the last acknowledged heartbeat if that is later."""
    longest_gap: float = 0.0
    """The longest time without a renewal, among those that have ended."""

    def renew(self, sent_at: float, now: float) -> None:
        self.longest_gap = max(self.longest_gap, now - self.last_at)
        self.last_at = max(self.last_at, sent_at)


class Lease:
    def __init__(self) -> None:
        self.is_session_current = False
        """Whether the session is open, and the cancellations that followed its Welcome have arrived."""
        self.renewed_at = -math.inf
        """When the last acknowledged heartbeat was sent."""
        self.hello_at = -math.inf
        """When the worker asked to open its current session."""
        self.contact = Contact(-math.inf)
        """The contact of the last session that got a Welcome. Only a Welcome says which attempts are outdated."""
        self._newest_contact = self.contact

    def hello_sent(self, now: float) -> None:
        self.hello_at = now
        self._newest_contact = Contact(now)

    def welcomed(self) -> None:
        self.contact = self._newest_contact

    def renew(self, sent_at: float, now: float) -> None:
        self.contact.renew(sent_at, now)
        if self._newest_contact is not self.contact:
            self._newest_contact.renew(sent_at, now)
        self.renewed_at = max(self.renewed_at, sent_at)

    def longest_gap(self, now: float) -> float:
        """The longest time without a renewal in this session.

        An assignment with a shorter lease may have been stuck in the connection while its job moved to another worker.
        """
        return max(self.contact.longest_gap, now - self.contact.last_at)
