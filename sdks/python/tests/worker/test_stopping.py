import os
import signal
from datetime import timedelta

from synod.worker.process_tree import descendants

from . import tasks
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
