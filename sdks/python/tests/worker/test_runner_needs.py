"""Drives a runner with one slot and one prefetched attempt, for an application with the needs of Celery."""

import time
from unittest.mock import Mock

import pytest

from synod.worker.core import outcome
from synod.worker.core.attempt import Attempt
from synod.worker.core.messages import Needs, Run
from synod.worker.core.runner import Runner
from synod.worker.core.session.outbox import Outbox
from synod.worker.generated import wire

SUCCESS = wire.AttemptEnd(outcome=wire.ATTEMPT_STATE_SUCCEEDED)


class Slot:
    def __init__(self, *, takes_reports_with_writes: bool = True) -> None:
        self.attempt: Attempt | None = None
        self.runs: list[Run] = []
        self.outbox = Outbox()
        self.lease = Mock(renewed_at=time.monotonic(), longest_gap=lambda _: 0)
        pool = Mock(children=[], has_room=False, least_loaded=lambda _: None if self.attempt else self)
        self.runner = Runner(pool, self.lease, self.outbox, Mock(), Mock(), 1, [])
        handlers = frozenset(["task"])
        self.runner.needs = Needs(journaled_handlers=handlers, start_recording_handlers=handlers)
        self.runner.welcomed(wire.Welcome(takes_reports_with_writes=takes_reports_with_writes), [])
        for token, key in enumerate(["first", "second"], start=1):
            task = wire.HandlerTask(handler="task")
            spec = wire.JobSpec(handler=task, unique_key=key, mode=wire.EXECUTION_MODE_AT_LEAST_ONCE)
            self.runner.assign([wire.Assignment(job_id=key, fencing_token=token, spec=spec, key_is_free=True)])

    def run(self, attempt: Attempt) -> None:
        self.attempt = attempt
        self.runs.append(attempt.start(1, Mock()))

    def end(self, end: wire.AttemptEnd = SUCCESS) -> None:
        ended, self.attempt = self.attempt, None
        assert ended
        self.runner.ended(ended, end)


@pytest.mark.parametrize(("is_supported", "joined"), [(True, ["first"]), (False, [])])
def test_an_end_travels_with_the_next_start_if_the_coordinator_supports_that(
    is_supported: bool, joined: list[str]
) -> None:
    slot = Slot(takes_reports_with_writes=is_supported)
    slot.end()
    assert slot.outbox.due.is_set() != is_supported
    assert slot.attempt
    slot.runner.write_journal(slot.attempt, wire.JournalWrite(name="start"), Mock())
    message = slot.outbox.next_writes()
    assert message
    assert [report.job_id for report in message.reports.reports] == joined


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


def test_a_crash_before_the_task_begins_only_loses_the_attempt() -> None:
    slot = Slot()
    slot.end(outcome.of_crash(outcome.ProcessExit(1)))
    assert slot.outbox.unacknowledged()[1].end.outcome == wire.ATTEMPT_STATE_LOST
