"""Drives a runner with one slot and one prefetched attempt, for an application with the needs of Celery."""

import time
from collections.abc import Callable
from unittest.mock import Mock

import pytest

from synod.worker.core import outcome
from synod.worker.core.attempt import Attempt
from synod.worker.core.messages import Needs, Run
from synod.worker.core.runner import Runner
from synod.worker.core.session.outbox import Outbox
from synod.worker.generated import wire

SUCCESS = wire.AttemptEnd(outcome=wire.ATTEMPT_STATE_SUCCEEDED)

Change = Callable[[wire.Assignment], object]


class Slot:
    def __init__(self, *, change: Change = lambda _: None) -> None:
        self.attempt: Attempt | None = None
        self.runs: list[Run] = []
        self.outbox = Outbox()
        self.lease = Mock(renewed_at=time.monotonic(), longest_gap=lambda _: 0)
        pool = Mock(children=[], has_room=False, least_loaded=lambda _: None if self.attempt else self)
        self.runner = Runner(pool, self.lease, self.outbox, Mock(), Mock(), 1, [])
        handlers = frozenset(["task"])
        self.runner.needs = Needs(
            journaled_handlers=handlers, start_prefix="start ", direct_start_handlers=handlers, message_label="celery"
        )
        self.runner.welcomed(wire.Welcome(), [])
        for token, key in enumerate(["first", "second"], start=1):
            task = wire.HandlerTask(handler="task")
            labels = {"celery": "task"}
            spec = wire.JobSpec(handler=task, unique_key=key, labels=labels, mode=wire.EXECUTION_MODE_AT_LEAST_ONCE)
            assignment = wire.Assignment(job_id=key, attempt=1, fencing_token=token, spec=spec, key_is_free=True)
            change(assignment)
            self.runner.assign([assignment])

    def run(self, attempt: Attempt, start: wire.JournalWrite | None) -> None:
        self.attempt = attempt
        if start is not None:
            self.runner.write_journal(attempt, start, Mock())
        self.runs.append(attempt.start(1, Mock()))

    def exchange(self) -> tuple[list[str], list[str]]:
        """Accepts the next message of writes. Returns the jobs of its starts, and those of its reports."""
        message = self.outbox.next_writes() or wire.JournalWrites()
        accepted = wire.JOURNAL_OUTCOME_ACCEPTED
        self.outbox.journal.answer(wire.JournalAnswer(sequence=it.sequence, outcome=accepted) for it in message.writes)
        return [it.attempt.job_id for it in message.writes], [it.job_id for it in message.reports.reports]

    def end(self, end: wire.AttemptEnd | None = SUCCESS) -> None:
        ended, self.attempt = self.attempt, None
        assert ended
        self.runner.ended(ended, end)


def test_a_start_is_written_when_its_slot_is_free_and_takes_the_previous_end_along() -> None:
    slot = Slot()
    assert slot.exchange() == (["first"], [])
    slot.runner.dispatch()
    assert slot.exchange() == ([], [])
    slot.end()
    assert slot.exchange() == (["second"], ["first"])
    assert [run.is_start_written for run in slot.runs] == [True, True]


def test_a_written_start_needs_no_report() -> None:
    slot = Slot()
    slot.runner.recall()
    assert slot.outbox.is_empty


@pytest.mark.parametrize(
    "change",
    [
        lambda assignment: assignment.ClearField("key_is_free"),
        lambda assignment: assignment.journal.add(name="start 1"),
        lambda assignment: assignment.spec.ClearField("labels"),
        lambda assignment: assignment.spec.handler.ClearField("handler"),
        lambda assignment: assignment.spec.handler.payload_ref.SetInParent(),
    ],
    ids=["perhaps revoked", "journal", "not sent by Celery", "another handler", "stored payload"],
)
def test_the_supervisor_writes_no_start_if_the_process_has_something_to_do_first(change: Change) -> None:
    slot = Slot(change=change)
    assert slot.exchange() == ([], [])
    assert not slot.runs[0].is_start_written


@pytest.mark.parametrize(("taken", "is_free"), [("second", False), ("another", True)])
def test_the_key_of_a_prefetched_attempt_is_free_until_it_is_taken(taken: str, is_free: bool) -> None:
    slot = Slot()
    slot.runner.keys_taken([taken])
    slot.end()
    assert slot.runs[1].key_is_free == is_free


def test_no_key_is_known_to_be_free_after_a_broken_session_or_a_long_silence() -> None:
    broken, silent = Slot(), Slot()
    broken.runner.set_session_current(False)
    silent.lease.longest_gap = lambda _: 60
    for slot in (broken, silent):
        slot.end()
        assert not slot.runs[1].key_is_free


@pytest.mark.parametrize(
    "end", [None, outcome.of_crash(outcome.ProcessExit(1)), outcome.of_stop("stopped"), outcome.of_stop("evicted")]
)
def test_a_task_that_loses_its_process_before_its_try_is_reported_as_not_started(end: wire.AttemptEnd | None) -> None:
    slot = Slot()
    slot.end(end)
    reported = slot.outbox.unacknowledged()[1].end
    assert (reported.outcome, reported.error_type) == (wire.ATTEMPT_STATE_LOST, "notStarted")
    assert [run.context["job_id"] for run in slot.runs] == ["first", "second"]
