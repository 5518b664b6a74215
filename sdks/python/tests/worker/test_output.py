import pytest

from synod._secret_mask import MASK
from synod.worker.core.output.attempt_log import AttemptLog

from . import tasks
from .harness import Harness, exit_status


@pytest.mark.parametrize("concurrency", [1, 2])
def test_job_logs_and_the_workers_output_show_prints_logging_progress_and_the_traceback_once(
    harness: Harness, concurrency: int, capfd: pytest.CaptureFixture[str]
) -> None:
    harness.start(f"--concurrency={concurrency}")
    job = harness.wait(harness.submit(tasks.chatter.job({})))

    logs = harness.cli("job", "logs", job.job_id)

    for text in ["printed", "INFO shop: logged", "from a program", "[progress 50%] half", 'return order["missing"]']:
        assert logs.count(text) == 1
    assert "executor.py" not in logs
    assert job.attempts[0].progress_value == '{"rows":5}'
    assert job.attempts[0].message == "KeyError: 'missing'"
    lines = harness.stop_and_read(capfd).splitlines()
    for text in ["printed", "INFO shop: logged", "from a program", "[progress 50%] half", "KeyError: 'missing'"]:
        assert [line for line in lines if line.endswith(text) and "ended:" not in line] == [f"[{job.job_id}] {text}"]


@pytest.mark.parametrize("concurrency", [1, 2])
def test_a_secret_payload_is_masked_in_logging_in_a_programs_output_and_in_an_unfinished_line(
    harness: Harness, concurrency: int
) -> None:
    harness.start(f"--concurrency={concurrency}")
    job_id = harness.wait(harness.submit(tasks.spell.job("open\\sesame"))).job_id
    logs = harness.cli("job", "logs", job_id)
    assert f"logged '{MASK}'" in logs
    assert logs.count(MASK) == 3
    assert "sesame" not in logs


def test_a_modules_own_logging_setup_is_kept(harness: Harness) -> None:
    (harness.directory / "settings.py").write_text(
        "import logging; logging.basicConfig(level=20, format='> %(message)s')"
    )
    harness.start("settings")
    harness.release()
    assert harness.wait(harness.submit(tasks.hold.job("a"))).attempts[0].stderr_tail == b"> a ends\n"


def test_output_can_be_followed_while_the_handler_runs(harness: Harness) -> None:
    harness.start()
    job_id = harness.submit_and_await_start(tasks.hold.job("a"))
    output = b""
    for chunk in harness.client.logs(job_id, follow=True):
        output += chunk.data
        if output == b"a starts\n":
            harness.release()
    assert output == b"a starts\nINFO shop: a ends\n"


def test_attempts_that_share_a_process_have_separate_logs(harness: Harness) -> None:
    harness.start("--concurrency=2")
    job_ids = {name: harness.submit_and_await_start(tasks.hold.job(name)) for name in "ab"}
    harness.release()
    for name, job_id in job_ids.items():
        [attempt] = harness.wait(job_id).attempts
        assert (attempt.stdout_tail + attempt.stderr_tail).decode() == f"{name} starts\nINFO shop: {name} ends\n"


def test_the_end_of_a_large_output_is_kept(harness: Harness) -> None:
    harness.start()
    chunks = list(harness.client.logs(harness.wait(harness.submit(tasks.flood.job())).job_id))
    output = b"".join(chunk.data for chunk in chunks)
    assert chunks[0].truncated
    assert len(output) == 256 * 1024
    assert output.endswith(b"line\nlast\n")


def test_a_stopping_worker_waits_until_the_output_of_a_failed_attempt_is_copied(harness: Harness) -> None:
    worker = harness.start()
    job_id = harness.submit_and_await_start(tasks.fail_at_length.job())
    worker.terminate()
    harness.release()
    assert exit_status(worker) == 0
    stdout = b"".join(chunk.data for chunk in harness.client.logs(job_id) if chunk.stream == "stdout")
    assert stdout == b"line\n" * 5_000


def test_a_progress_value_is_kept_although_it_came_in_pieces_and_much_output_followed() -> None:
    log = AttemptLog()
    for data in [b"[progress 5%] \t[val", b"ue] [1,", b"2]\n", b"x" * 300_000, b"\n"]:
        log.append(data, is_stderr=False)
    assert log.stdout.progress_value == "[1,2]"
