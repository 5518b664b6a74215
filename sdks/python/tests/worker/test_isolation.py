"""Nothing that one handler does to its process fails the next job."""

import os
import signal

import pytest

from . import tasks, untidy
from .harness import Harness, exit_status, until


@pytest.mark.parametrize("concurrency", [1, 2])
def test_the_next_job_finds_the_process_as_the_imports_left_it(harness: Harness, concurrency: int) -> None:
    harness.start("untidy", f"--concurrency={concurrency}")
    pid = harness.run(tasks.pid.job())
    initial = harness.run(untidy.inspect_process.job())

    def assert_unchanged() -> None:
        job_id = harness.submit(untidy.inspect_process.job())
        [attempt] = harness.wait(job_id).attempts
        assert (attempt.stdout_tail.decode(), attempt.stderr_tail) == (
            "printed \N{CHECK MARK}\n",
            b"WARNING root: logged\n",
        )
        assert harness.client.result(job_id) == initial

    for what in untidy.CHANGES:
        [attempt] = harness.wait(harness.submit(untidy.change.job(what))).attempts
        assert attempt.state == "succeeded", what
        assert (b"SynodWarning" in attempt.stderr_tail) == (what == "directory"), what
        assert_unchanged()
    assert harness.wait(harness.submit(untidy.disturb_loop.job())).attempts[0].error_type == "SystemExit"
    assert_unchanged()
    assert harness.run(untidy.hidden_async.job(0.001)) == "awaited"
    assert harness.run(tasks.pid.job()) == pid

    harness.run(untidy.change.job("closed loop" if concurrency == 1 else "stdin"))
    assert_unchanged()


@pytest.mark.parametrize("concurrency", [1, 2])
def test_what_an_import_inside_a_handler_changes_stays(harness: Harness, concurrency: int) -> None:
    (harness.directory / "strict.py").write_text("import os, socket\nos.umask(0o077)\nsocket.setdefaulttimeout(7)\n")
    (harness.directory / "lenient.py").write_text("import os\nos.umask(0o002)\n")
    harness.start("untidy", f"--concurrency={concurrency}")
    pid = harness.run(tasks.pid.job())

    harness.run(untidy.import_late.job("strict"))
    harness.run(untidy.change.job("umask"))
    settings = harness.run(untidy.inspect_process.job())
    assert (settings["umask"], settings["socket timeout"]) == (0o077, 7)
    assert harness.run(tasks.pid.job()) == pid

    # The changes of a job and of its import can't be told apart, so neither of them reaches the next job.
    harness.run(untidy.change_and_import.job("lenient"))
    assert harness.run(tasks.pid.job()) != pid


def test_a_process_that_dies_through_no_fault_of_a_job_does_not_fail_it(
    harness: Harness, capfd: pytest.CaptureFixture[str]
) -> None:
    harness.start("untidy")

    harness.run(untidy.die_later.job("kill"))
    job_id = harness.submit_and_await_start(tasks.hold.job("a"))
    until(lambda: harness.client.get(job_id).attempts[0].state == "lost")
    harness.release()
    assert harness.outcomes(job_id) == ["lost", "succeeded"]
    assert f"Attempt 1 of job {job_id} was lost: its process, which also ran background work" in capfd.readouterr().err

    for name in ["started", "release"]:
        (harness.directory / name).unlink()
    harness.run(untidy.die_later.job("exit"))
    assert harness.outcomes(harness.submit(tasks.hold.job("b", mode="atMostOnce"))) == ["succeeded"]

    pid = harness.run(tasks.pid.job())
    os.kill(pid, signal.SIGSTOP)
    job_id = harness.submit(tasks.pid.job(mode="atMostOnce"))
    until(lambda: harness.client.get(job_id).state == "running")
    os.kill(pid, signal.SIGKILL)
    assert harness.outcomes(job_id) == ["succeeded"]


def test_a_worker_refuses_threads_that_gevent_has_patched(harness: Harness, capfd: pytest.CaptureFixture[str]) -> None:
    (harness.directory / "green.py").write_text(
        "import sys, types\n"
        "sys.modules['gevent.monkey'] = types.SimpleNamespace(is_module_patched=lambda name: name == 'threading')\n"
    )
    assert exit_status(harness.spawn("green", "tasks")) != 0
    assert "patch_all(thread=False)" in capfd.readouterr().err


def test_a_worker_refuses_threads_that_eventlet_has_patched(
    harness: Harness, capfd: pytest.CaptureFixture[str]
) -> None:
    (harness.directory / "green.py").write_text("import eventlet\neventlet.monkey_patch()\n")
    assert exit_status(harness.spawn("green", "tasks")) != 0
    assert "monkey_patch(thread=False)" in capfd.readouterr().err


def test_a_worker_whose_loop_is_blocked_keeps_its_job_and_takes_no_others(harness: Harness) -> None:
    (harness.directory / "blocking.py").write_text(
        "import synod, tasks\n"
        "@synod.handler('hold')\n"
        "async def hold(name: str) -> int:\n"
        "    tasks.append_line('started', name); tasks.wait_for_release(); return 1\n"
    )
    harness.spawn("blocking", "--concurrency=2", "--labels=loop=blocked")
    first = harness.submit_and_await_start(tasks.hold.job("a", wait_for_worker=True))
    until(lambda: any(it.labels.get("loop") and it.scheduling == "draining" for it in harness.client.workers()))

    second = harness.submit(tasks.hold.job("b", wait_for_worker=True))
    harness.release()

    assert [harness.outcomes(first), harness.outcomes(second)] == [["succeeded"], ["succeeded"]]
