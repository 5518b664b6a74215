"""Lets the journal of each attempt report its held-up waits."""

from synod._journal.journal import Journal
from synod.worker.core.safeguard import ChildSafeguard
from synod.worker.safeguards.held_up_waits import describe_held_up_wait


class HeldUpWaits(ChildSafeguard):
    name = "held-up-waits"

    def journal_opened(self, journal: Journal) -> None:
        journal.describe_held_up_wait = describe_held_up_wait
