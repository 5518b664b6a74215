"""Records the start of a short Celery task while its slot's previous task runs. ADR 0094 gives the reasons."""

import time
from collections.abc import Callable, Iterable
from functools import partial
from itertools import islice

from synod.worker.core.attempt import Attempt
from synod.worker.core.messages import Needs
from synod.worker.core.session.journal_outbox import OnAnswer
from synod.worker.generated import wire

# This leaves a task of 100 ms some time for Celery's own work.
_MAX_SHORT_TASK_MS = 125
_MAX_OPEN_STARTS_PER_SLOT = 2


class EarlyStarts:
    """A lost worker fails each task that has a recorded start and no recorded end, so their number is bounded."""

    def __init__(
        self, write_journal: Callable[[Attempt, wire.JournalWrite, OnAnswer], None], on_answer: Callable[[], None]
    ) -> None:
        self._write_journal = write_journal
        self._on_answer = on_answer
        self._short_handlers: set[str] = set()
        """The handlers whose latest attempt was short."""
        self._unanswered = 0

    def attempt_ended(self, attempt: Attempt) -> None:
        if attempt.started_at_ms is None:
            return
        handler = attempt.assignment.spec.handler.handler
        if time.time_ns() // 1_000_000 - attempt.started_at_ms <= _MAX_SHORT_TASK_MS:
            self._short_handlers.add(handler)
        else:
            self._short_handlers.discard(handler)

    def is_due(self, attempt: Attempt, needs: Needs) -> bool:
        """Only a recallable attempt can take its record back, and a task whose key is not free may be revoked."""
        assignment = attempt.assignment
        if attempt.early_start or assignment.journal or not (assignment.recallable and assignment.key_is_free):
            return False
        handler = assignment.spec.handler.handler
        return handler in self._short_handlers and handler in needs.early_start_handlers

    def record(self, waiting: Iterable[Attempt], needs: Needs, *, slots: int, unreported: int) -> None:
        """Records the next starts. `unreported` counts the attempts that have begun, and have no report of their end.

        The outbox sends each earlier report no later than these writes.
        """
        if self._unanswered:
            # Each batch costs a log entry. An unanswered write may also belong to an attempt that was given back.
            return
        room = _MAX_OPEN_STARTS_PER_SLOT * slots - unreported
        for attempt in islice(waiting, max(room, 0)):
            if self.is_due(attempt, needs):
                attempt.early_start = "sent"
                self._unanswered += 1
                step = wire.StepOutcome(value=str(attempt.assignment.attempt), before_start=True)
                write = wire.JournalWrite(name=needs.start_step, step=step)
                self._write_journal(attempt, write, partial(self._answered, attempt))

    def _answered(self, attempt: Attempt, answer: wire.JournalAnswer) -> None:
        attempt.early_start = "recorded" if answer.outcome == wire.JOURNAL_OUTCOME_ACCEPTED else "refused"
        self._unanswered -= 1
        self._on_answer()
