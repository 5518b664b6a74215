import shutil

import pytest

from synod.worker.core.attempt import Attempt
from synod.worker.core.safeguard import ExtraSlots
from synod.worker.generated import wire
from synod.worker.safeguards.extra_slots import Wait
from synod.worker.safeguards.extra_slots.in_supervisor import WaitingHandlers

from . import waiting_tasks
from .harness import Harness


def attempt_of(handler: str) -> Attempt:
    spec = wire.JobSpec(handler=wire.HandlerTask(handler=handler))
    return Attempt(wire.Assignment(job_id="j1", spec=spec), received_at=0, hello_at=0)


class FullWorker:
    def __init__(self) -> None:
        self.capacity = 2
        self.handlers = ["book", "page"]
        self.running = [attempt_of("book"), attempt_of("book")]
        self.extra_slots: ExtraSlots | None = None

    def attempts(self) -> list[Attempt]:
        return self.running

    def offer(self, extra: ExtraSlots | None) -> bool:
        has_changed = extra != self.extra_slots
        self.extra_slots = extra
        return has_changed


def test_nested_waits_finish_on_a_worker_with_one_process(harness: Harness) -> None:
    shutil.copy(waiting_tasks.__file__, harness.directory)
    harness.start("waiting_tasks")
    assert harness.run(waiting_tasks.book.job()) == 2


def test_a_slot_is_added_only_while_all_handlers_wait(monkeypatch: pytest.MonkeyPatch) -> None:
    worker = FullWorker()
    safeguard = WaitingHandlers(worker)

    def offer_after_tick() -> ExtraSlots | None:
        safeguard.tick()
        return worker.extra_slots

    monkeypatch.setattr("time.monotonic", lambda: 100.0)
    safeguard.note_received(worker.running[0], Wait(2, "j2", ["book", "page", "print"]))
    assert offer_after_tick() is None
    safeguard.note_received(worker.running[1], Wait(2, None, []))
    assert offer_after_tick() == ExtraSlots(1, ["page"])
    monkeypatch.setattr("time.monotonic", lambda: 106.0)
    assert offer_after_tick() is None


def test_a_long_wait_for_a_job_that_has_not_started_is_logged_once() -> None:
    safeguard = WaitingHandlers(FullWorker())
    attempt = attempt_of("book")
    for seconds in (2, 10, 12):
        safeguard.note_received(attempt, Wait(seconds, f"j{seconds}", []))
    [line] = attempt.open_log().stderr.tail().splitlines()
    assert b"deadlock. See: synod job explain j10" in line
