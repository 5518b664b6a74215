"""Drives a runner with one slot through a backlog of short Celery tasks, and plays the cluster for it."""

import time
from collections.abc import Callable
from unittest.mock import Mock

import pytest

from synod.worker.core.attempt import Attempt
from synod.worker.core.messages import Needs, Run
from synod.worker.core.runner import Runner
from synod.worker.core.session.outbox import Outbox
from synod.worker.generated import wire


class Backlog:
    """Job 1 has ended, and the jobs 2 to 6 were prefetched."""

    def __init__(self, *, first_ms: int = 0, recallable: bool = True, handler: str = "task") -> None:
        self.attempt: Attempt | None = None
        self.runs: list[Run] = []
        self.outbox = Outbox()
        self.lease = Mock(renewed_at=time.monotonic(), longest_gap=lambda _: 0)
        pool = Mock(children=[], has_room=False, least_loaded=lambda _: None if self.attempt else self)
        self.runner = Runner(pool, self.lease, self.outbox, Mock(), Mock(), 1, [])
        handlers = frozenset(["task"])
        self.runner.needs = Needs(start_recording_handlers=handlers, early_start_handlers=handlers, start_step="start")
        self.runner.welcomed(wire.Welcome(takes_reports_with_writes=True), [])
        for token in range(1, 7):
            task = wire.HandlerTask(handler=handler)
            spec = wire.JobSpec(handler=task, unique_key=str(token), mode=wire.EXECUTION_MODE_AT_LEAST_ONCE)
            assignment = wire.Assignment(job_id=str(token), attempt=1, fencing_token=token, spec=spec, key_is_free=True)
            assignment.prefetched = token > 1
            assignment.recallable = token > 1 and recallable
            self.runner.assign([assignment])
        self.end(first_ms)

    def run(self, attempt: Attempt) -> None:
        self.attempt = attempt
        self.runs.append(attempt.start(1, Mock()))

    def end(self, duration_ms: int = 0) -> None:
        ended, self.attempt = self.attempt, None
        assert ended
        # A start in the future keeps the task short on a slow machine.
        ended.started_at_ms = time.time_ns() // 1_000_000 - (duration_ms or -60_000)
        self.runner.ended(ended, wire.AttemptEnd(outcome=wire.ATTEMPT_STATE_SUCCEEDED))

    def send(self) -> wire.JournalWrites:
        return self.outbox.next_writes() or wire.JournalWrites()

    def answer(self, message: wire.JournalWrites, *, is_accepted: bool = True) -> None:
        outcome = wire.JOURNAL_OUTCOME_ACCEPTED if is_accepted else wire.JOURNAL_OUTCOME_NO_ROOM
        self.outbox.journal.answer(wire.JournalAnswer(sequence=it.sequence, outcome=outcome) for it in message.writes)

    def given_back(self) -> list[int]:
        return [token for token, it in self.outbox.unacknowledged().items() if it.end.error_type == "notStarted"]


def starts_and_ends(message: wire.JournalWrites) -> tuple[list[int], list[int]]:
    return [it.attempt.fencing_token for it in message.writes], [it.fencing_token for it in message.reports.reports]


def test_a_slot_has_two_open_starts_and_the_next_one_travels_with_an_end() -> None:
    backlog = Backlog()
    # Job 2 was handed out before the worker knew that the task is short.
    message = backlog.send()
    assert starts_and_ends(message) == ([3], [1])
    assert (message.writes[0].step.before_start, message.writes[0].step.value) == (True, "1")
    backlog.answer(message)
    assert not backlog.send().writes
    backlog.end()
    assert [run.is_start_recorded for run in backlog.runs] == [False, False, True]
    assert starts_and_ends(backlog.send()) == ([4], [2])


@pytest.mark.parametrize("is_accepted", [True, False])
def test_a_task_waits_for_the_answer_and_records_its_own_start_after_a_refusal(is_accepted: bool) -> None:
    backlog = Backlog()
    message = backlog.send()
    backlog.end()
    assert backlog.attempt is None
    backlog.answer(message, is_accepted=is_accepted)
    assert backlog.runs[2].is_start_recorded == is_accepted


@pytest.mark.parametrize(
    "create", [lambda: Backlog(first_ms=200), lambda: Backlog(recallable=False), lambda: Backlog(handler="limited")]
)
def test_no_start_is_recorded_early_for_a_long_task_an_older_cluster_or_another_handler(
    create: Callable[[], Backlog],
) -> None:
    assert not create().send().writes


@pytest.mark.parametrize(
    ("event", "given_back"),
    [
        (lambda runner: runner.recall(), [3, 4, 5, 6]),
        (lambda runner: runner.set_session_current(False), [3, 4, 5, 6]),
        (lambda runner: runner.keys_taken(["3"]), [3]),
        (lambda runner: runner.stop([wire.AttemptRef(fencing_token=3)], "cancelled"), [3]),
        (lambda runner: runner.stop([wire.AttemptRef(fencing_token=3)], "evicted"), [3]),
    ],
)
def test_a_task_with_an_early_record_is_given_back_if_it_may_not_start(
    event: Callable[[Runner], None], given_back: list[int]
) -> None:
    backlog = Backlog()
    backlog.answer(backlog.send())
    event(backlog.runner)
    backlog.end()
    assert backlog.given_back() == given_back
    assert "3" not in [run.context["job_id"] for run in backlog.runs]


def test_an_end_never_shares_its_batch_with_a_report_that_the_coordinator_would_delay() -> None:
    backlog = Backlog()
    backlog.send()
    backlog.runner.keys_taken(["3"])
    backlog.end(200)
    assert backlog.attempt
    backlog.runner.write_journal(backlog.attempt, wire.JournalWrite(name="start"), Mock())
    assert starts_and_ends(backlog.send()) == ([4], [2])
