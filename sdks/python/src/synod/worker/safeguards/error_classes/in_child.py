"""Lets the journal of each attempt search the process for the classes of its errors."""

from synod.worker.core.child.process import Call
from synod.worker.core.safeguard import ChildSafeguard
from synod.worker.safeguards.error_classes import search_class


class ErrorClasses(ChildSafeguard):
    name = "error-classes"

    def attempt_started(self, call: Call) -> None:
        call.context._open_journal().search_class = search_class
