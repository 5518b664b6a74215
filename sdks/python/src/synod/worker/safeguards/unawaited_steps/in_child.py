"""Lets the journal of each attempt find its forgotten tasks."""

from synod._journal.journal import Journal
from synod.worker.core.safeguard import ChildSafeguard
from synod.worker.safeguards.unawaited_steps import AsyncioTasks


class UnawaitedSteps(ChildSafeguard):
    name = "unawaited-steps"

    def journal_opened(self, journal: Journal) -> None:
        journal.forgotten.inspector = AsyncioTasks()
