"""Tells the supervisor which jobs the handlers wait for."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from synod import _wait_observer
from synod.worker.core.child.output import current_key
from synod.worker.core.child.process import Process
from synod.worker.core.safeguard import ChildSafeguard
from synod.worker.safeguards.extra_slots import NAME, Wait

if TYPE_CHECKING:
    from synod.models import Job


class WaitReports(ChildSafeguard):
    name = NAME

    def __init__(self, process: Process) -> None:
        self._process = process

    def process_started(self) -> None:
        _wait_observer.observer = self._report

    def _report(self, held_up: Sequence["Job"], seconds: float) -> None:
        if self._process.link.is_inherited:
            return
        handlers = {job.spec["handler"]["handler"] for job in held_up if job.state == "ready" and "handler" in job.spec}
        wait = Wait(seconds, held_up[0].job_id if held_up else None, sorted(handlers))
        # A thread that a handler has started doesn't know its attempt, so its wait counts for all of them.
        own_key = current_key.get()
        for key in list(self._process.calls) if own_key is None else [own_key]:
            self._process.send_note(self.name, key, tuple(wait))
