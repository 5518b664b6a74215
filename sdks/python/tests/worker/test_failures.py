import pytest

from . import tasks
from .harness import Harness, exit_status


@pytest.mark.parametrize(
    ("how", "exit_code", "signal", "cause"),
    [("exit", 3, "", "status 3"), ("segfault", None, "SIGSEGV", "SIGSEGV"), ("kill", None, "SIGKILL", "out of memory")],
)
def test_a_crash_fails_only_its_attempt_and_the_child_is_replaced(
    harness: Harness, how: str, exit_code: int | None, signal: str, cause: str
) -> None:
    harness.start("--processes=2")
    bystander = harness.submit_and_await_start(tasks.hold.job("bystander"))

    [attempt] = harness.wait(harness.submit(tasks.crash.job(how))).attempts

    assert (attempt.state, attempt.exit_code, attempt.signal) == ("failed", exit_code, signal)
    assert cause in attempt.message
    assert (b"in crash" in attempt.stderr_tail) == (how == "segfault")
    assert harness.lock_is_free()
    assert harness.run(tasks.length.job("abc")) == 3
    harness.release()
    assert harness.outcomes(bystander) == ["succeeded"]


def test_attempts_that_shared_a_crashed_process_run_again(harness: Harness) -> None:
    harness.start("--concurrency=2")
    bystander = harness.submit_and_await_start(tasks.hold.job("bystander"))
    assert harness.outcomes(harness.submit(tasks.crash.job("segfault"))) == ["lost", "succeeded"]
    harness.release()
    assert harness.outcomes(bystander) == ["lost", "succeeded"]
    assert "SIGSEGV" in harness.wait(bystander).attempts[0].message


def test_unusual_errors_fail_the_attempt_and_spare_the_process(harness: Harness) -> None:
    harness.start()
    pid = harness.run(tasks.pid.job())
    for how, error_type in [("exit", "SystemExit"), ("unicode", "ValueError"), ("large result", "InvalidResult")]:
        [attempt] = harness.wait(harness.submit(tasks.misbehave.job(how))).attempts
        assert (attempt.state, attempt.error_type) == ("failed", error_type)
    assert harness.run(tasks.pid.job()) == pid


def test_a_worker_exits_if_its_modules_no_longer_load(harness: Harness) -> None:
    supervisor = harness.start()
    (harness.directory / "tasks.py").write_text("1 / 0")
    assert harness.outcomes(harness.submit(tasks.crash.job("exit"))) == ["failed"]
    assert exit_status(supervisor) == 1
