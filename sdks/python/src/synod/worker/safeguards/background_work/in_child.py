"""Waits for the background work of successful attempts, and keeps its crashes and its secrets from other jobs."""

import os
import time

from synod.worker.core.child import event_loop
from synod.worker.core.child.process import Call, Process
from synod.worker.core.messages import Exit, Retire, SecretWork
from synod.worker.core.safeguard import ChildSafeguard
from synod.worker.safeguards._ownership.tracker import Tracker, Work
from synod.worker.safeguards._wrap import Function, wrap

_POLL_SECONDS = 0.25
# How long a healthy process that is being replaced waits for daemon threads, which often never end.
_DAEMON_WAIT_SECONDS = 3


class BackgroundWork(ChildSafeguard):
    name = "background-work"

    def __init__(self, process: Process, tracker: Tracker) -> None:
        self._process = process
        self._tracker = tracker
        self._secret_work: list[Work] = []
        """The work that the last `SecretWork` message has named."""
        wrap(os, "_exit", self._exit)

    def attempt_started(self, call: Call) -> None:
        if self._tracker.has_claims and len(self._process.calls) == 1:
            self._process.shared.has_background_work = self._tracker.has_background_activities()

    def attempt_ended(self, call: Call) -> None:
        if not (call.run.secret_payload or self._secret_work):
            return
        if call.task is not None:
            self._tracker.disown(call.task)
        own = [self._tracker.work_of(call)] if call.run.secret_payload else []
        live = [work for work in self._secret_work + own if self._tracker.has_live_work(work)]
        if live != self._secret_work:
            self._secret_work = live
            self._process.output.flush()
            self._process.link.send(SecretWork([work.key for work in live]))

    def process_stopping(self, request: Exit) -> None:
        """The supervisor limits this wait."""
        if not request.is_replaced:
            return
        daemons_end_at = time.monotonic() + (_DAEMON_WAIT_SECONDS if request.is_routine else 0)
        while self._tracker.has_background_work(with_daemons=time.monotonic() < daemons_end_at):
            if self._process.can_run_loop:
                event_loop.run_for(self._process.loop, _POLL_SECONDS)
            else:
                time.sleep(_POLL_SECONDS)

    def _exit(self, original: Function, status: int) -> None:
        """If the caller's attempt is over, only its thread or task ends now. The process may be running another job."""
        work = None if self._process.link.is_inherited else self._tracker.current()
        if work is not None and work.state != "running":
            self._process.retire(self.name, Retire(None, "left code running that called os._exit"))
            raise SystemExit(status)
        original(status)
