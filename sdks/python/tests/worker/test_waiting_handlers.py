import shutil

import pytest

from synod.worker.core.attempt import Attempt
from synod.worker.core.messages import Waiting
from synod.worker.core.waiting_handlers import ExtraSlots, WaitingHandlers
from synod.worker.generated import wire

from . import waiting_tasks
from .harness import Harness


def attempt_of(handler: str) -> Attempt:
    spec = wire.JobSpec(handler=wire.HandlerTask(handler=handler))
    return Attempt(wire.Assignment(job_id="j1", spec=spec), received_at=0, hello_at=0)


@pytest.fixture
def waiting(monkeypatch: pytest.MonkeyPatch) -> WaitingHandlers:
    monkeypatch.setattr("time.monotonic", lambda: 100.0)
    waiting = WaitingHandlers(capacity=2)
    waiting.handlers = ["book", "page"]
    return waiting


def test_nested_waits_finish_on_a_worker_with_one_process(harness: Harness) -> None:
    shutil.copy(waiting_tasks.__file__, harness.directory)
    harness.start("waiting_tasks")
    assert harness.run(waiting_tasks.book.job()) == 2


def test_a_slot_is_added_only_while_all_handlers_wait(
    waiting: WaitingHandlers, monkeypatch: pytest.MonkeyPatch
) -> None:
    attempts = [attempt_of("book"), attempt_of("book")]
    waiting.record(attempts[0], Waiting(1, 2, "j2", ["book", "page", "print"]))
    assert waiting.extra_slots(attempts) is None
    waiting.record(attempts[1], Waiting(2, 2, None, []))
    assert waiting.extra_slots(attempts) == ExtraSlots(1, ["page"])
    monkeypatch.setattr("time.monotonic", lambda: 106.0)
    assert waiting.extra_slots(attempts) is None


def test_a_long_wait_for_a_job_that_has_not_started_is_logged_once(waiting: WaitingHandlers) -> None:
    attempt = attempt_of("book")
    for seconds in (2, 10, 12):
        waiting.record(attempt, Waiting(1, seconds, f"j{seconds}", []))
    [line] = attempt.open_log().stderr.tail().splitlines()
    assert b"deadlock. See: synod job explain j10" in line
