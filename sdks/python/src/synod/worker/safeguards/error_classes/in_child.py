"""Lets the journal of each attempt search the process for the classes of its errors."""

from synod._journal.journal import Journal
from synod.worker.core.safeguard import ChildSafeguard
from synod.worker.safeguards.error_classes import search_class


class ErrorClasses(ChildSafeguard):
    name = "error-classes"

    def journal_opened(self, journal: Journal) -> None:
        journal.search_class = search_class
