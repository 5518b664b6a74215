"""Lets the journal of each attempt report its held-up waits."""

from synod.worker.core.child.process import Call
from synod.worker.core.safeguard import ChildSafeguard
from synod.worker.safeguards.held_up_waits import describe_held_up_wait


class HeldUpWaits(ChildSafeguard):
    name = "held-up-waits"

    def attempt_started(self, call: Call) -> None:
        call.context._open_journal().describe_held_up_wait = describe_held_up_wait
