import os
import signal
from contextlib import suppress
from datetime import timedelta

import pytest

from synod.worker.core.attempt import Attempt
from synod.worker.core.system.process_tree import descendants
from synod.worker.generated import wire
from synod.worker.safeguards.interruptions.in_supervisor import Interruptions

from . import tasks, untidy
from .harness import Harness, exit_status, until

SHORT_GRACE = timedelta(milliseconds=100)
ENDLESS_GRACE = timedelta(hours=1)


def test_a_native_loop_is_killed_after_the_grace(harness: Harness) -> None:
    harness.start()
    job_id = harness.submit_and_await_start(tasks.spin.job(kill_grace=SHORT_GRACE))
    harness.client.cancel(job_id)
    assert harness.outcomes(job_id) == ["cancelled"]
    assert harness.lock_is_free()


def test_a_native_loop_times_out(harness: Harness) -> None:
    harness.start()
    job_id = harness.submit(tasks.spin.job(timeout=timedelta(seconds=1), kill_grace=SHORT_GRACE))
    assert harness.outcomes(job_id) == ["timedOut"]


def test_a_handler_that_stops_cleanly_keeps_its_process(harness: Harness) -> None:
    harness.start()
    pid = harness.run(tasks.pid.job())
    job_id = harness.submit_and_await_start(tasks.sleep.job(kill_grace=ENDLESS_GRACE))
    harness.client.cancel(job_id)
    assert harness.outcomes(job_id) == ["cancelled"]
    assert harness.run(tasks.pid.job()) == pid


def test_what_a_cancelled_handler_leaves_running_is_killed_before_the_report(harness: Harness) -> None:
    harness.start()
    job_id = harness.submit_and_await_start(tasks.abandon_daemon.job(kill_grace=ENDLESS_GRACE))
    harness.client.cancel(job_id)
    assert harness.outcomes(job_id) == ["cancelled"]
    assert harness.lock_is_free()


def test_an_attempt_runs_again_if_its_process_is_killed_to_stop_another(harness: Harness) -> None:
    harness.start("--concurrency=2")
    bystander = harness.submit_and_await_start(tasks.hold.job("bystander"))
    stubborn = harness.submit_and_await_start(tasks.hold.job("stubborn", kill_grace=SHORT_GRACE))
    harness.client.cancel(stubborn)
    assert harness.outcomes(stubborn) == ["cancelled"]
    harness.release()
    assert harness.outcomes(bystander) == ["lost", "succeeded"]


def test_in_a_shared_process_a_daemon_is_gone_before_its_job_is_given_back(harness: Harness) -> None:
    supervisor = harness.start("--concurrency=2", "--stop-timeout=0s")
    harness.submit_and_await_start(tasks.hold.job("stubborn", kill_grace=ENDLESS_GRACE))
    job_id = harness.submit_and_await_start(tasks.abandon_daemon.job(kill_grace=timedelta(seconds=1)))
    supervisor.terminate()
    until(lambda: harness.client.get(job_id).attempts[0].state == "lost")
    assert harness.lock_is_free()


def test_sigterm_drains_even_if_every_process_gets_it(harness: Harness) -> None:
    supervisor = harness.start()
    job_id = harness.submit_and_await_start(tasks.hold.job("a"))
    processes = [supervisor.pid, *descendants(supervisor.pid)]
    for pid in processes:
        os.kill(pid, signal.SIGTERM)
    harness.release()
    assert exit_status(supervisor) == 0
    assert harness.outcomes(job_id) == ["succeeded"]
    assert [pid for pid in processes if os.path.exists(f"/proc/{pid}")] == []


def signal_all(pids: list[int], number: int) -> None:
    for pid in pids:
        with suppress(ProcessLookupError):
            os.kill(pid, number)


@pytest.mark.parametrize(("number", "check"), [(signal.SIGTERM, True), (signal.SIGINT, True), (signal.SIGTERM, False)])
def test_a_job_whose_program_gets_the_workers_signal_is_given_back(harness: Harness, number: int, check: bool) -> None:
    supervisor = harness.start("untidy", "--processes=2")
    job_id = harness.submit_and_await_start(untidy.encode.job(check))
    bystander = harness.submit_and_await_start(tasks.hold.job("a"))

    signal_all([supervisor.pid, *descendants(supervisor.pid)], number)

    until(lambda: harness.client.get(job_id).attempts[0].state in ("lost", "failed", "succeeded"))
    job = harness.client.get(job_id)
    assert (job.drained_attempts, job.lost_attempts, job.failed_attempts) == (1, 0, 0)
    harness.release()
    assert exit_status(supervisor) == 0
    assert harness.outcomes(bystander) == ["succeeded"]


def test_a_signal_to_all_processes_while_they_start_is_an_orderly_stop(harness: Harness) -> None:
    supervisor = harness.spawn("tasks", "--processes=2")
    until(lambda: descendants(supervisor.pid))
    signal_all([*descendants(supervisor.pid), supervisor.pid], signal.SIGTERM)
    assert exit_status(supervisor) == 0


@pytest.mark.parametrize(
    ("is_signalled", "state"), [(True, wire.ATTEMPT_STATE_LOST), (False, wire.ATTEMPT_STATE_FAILED)]
)
def test_a_programs_death_waits_for_the_supervisors_signal(
    is_signalled: bool, state: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    attempt = Attempt(wire.Assignment(), received_at=0, hello_at=0)
    failure = wire.AttemptEnd(outcome=wire.ATTEMPT_STATE_FAILED, message="returned non-zero exit status 143.")
    safeguard = Interruptions()
    monkeypatch.setattr("time.monotonic", lambda: 100.0)
    assert safeguard.attempt_ended(attempt, failure) == failure, "the text of an error is no sign of a signal"

    safeguard.note_received(attempt, None)
    assert safeguard.attempt_ended(attempt, failure) is None
    if is_signalled:
        safeguard.worker_stopping()
    monkeypatch.setattr("time.monotonic", lambda: 102.0)
    end = safeguard.attempt_ended(attempt, failure)
    assert end is not None
    assert end.outcome == state


def test_the_stop_timeout_gives_the_job_back_without_counting_a_loss(harness: Harness) -> None:
    supervisor = harness.start("--stop-timeout=0s")
    job_id = harness.submit_and_await_start(tasks.spin.job(kill_grace=SHORT_GRACE))
    supervisor.terminate()
    assert exit_status(supervisor) == 0
    job = harness.client.get(job_id)
    assert (job.drained_attempts, job.lost_attempts) == (1, 0)


def test_repeated_ctrl_c_skips_the_grace(harness: Harness) -> None:
    supervisor = harness.start()
    job_id = harness.submit_and_await_start(tasks.spin.job(kill_grace=ENDLESS_GRACE))

    def interrupt() -> bool:
        supervisor.send_signal(signal.SIGINT)
        return supervisor.poll() is not None

    until(interrupt)
    assert harness.lock_is_free()
    assert harness.client.get(job_id).attempts[0].state == "lost"
