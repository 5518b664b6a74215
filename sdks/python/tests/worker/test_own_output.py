"""What the worker's own stdout and stderr show of its handlers' logs."""

import json
import os
import subprocess

import pytest

from synod._secret_mask import MASK
from synod.models import Attempt
from synod.worker.core.output.own_output import LineWriter

from . import tasks
from .harness import HANG_LIMIT, Harness, until

JSON_LOGGING = """
import logging, logging.handlers, queue, sys
handler = logging.StreamHandler(sys.stdout)
handler.setFormatter(logging.Formatter('{"message": "%(message)s"}'))
logging.getLogger("shop").setLevel("INFO")
"""
THROUGH_A_QUEUE = """
records = queue.Queue()
logging.handlers.QueueListener(records, handler).start()
logging.getLogger().addHandler(logging.handlers.QueueHandler(records))
"""


@pytest.mark.parametrize(
    "setup",
    ["logging.getLogger().addHandler(handler)", "logging.getLogger('shop').addHandler(handler)", THROUGH_A_QUEUE],
    ids=["root", "own logger", "queue"],
)
def test_an_applications_json_lines_stay_json_and_appear_once(
    harness: Harness, setup: str, capfd: pytest.CaptureFixture[str]
) -> None:
    (harness.directory / "settings.py").write_text(JSON_LOGGING + setup)
    harness.start("settings")
    job_id = harness.wait(harness.submit(tasks.chatter.job({}))).job_id
    [line] = [line for line in harness.stop_and_read(capfd).splitlines() if "logged" in line]
    assert json.loads(line) == {"message": "logged", "jobId": job_id, "attempt": 1}


@pytest.mark.parametrize("flag", ["--processes=2", "--concurrency=2"])
def test_unfinished_lines_of_two_attempts_do_not_mix(
    harness: Harness, flag: str, capfd: pytest.CaptureFixture[str]
) -> None:
    harness.start(flag)
    job_ids = {name: harness.submit_and_await_start(tasks.stammer.job(name)) for name in "ab"}
    harness.release()
    lines = harness.stop_and_read(capfd).splitlines()
    for name, job_id in job_ids.items():
        assert f"[{job_id}] {name} and {name}" in lines


def test_the_values_of_a_secret_payload_are_masked(harness: Harness, capfd: pytest.CaptureFixture[str]) -> None:
    harness.start()
    job_id = harness.submit(tasks.blab.job({"password": "open\\sesame", "pin": 987654321}, secret_payload=True))
    harness.wait(job_id)
    output = harness.stop_and_read(capfd)
    assert "sesame" not in output
    assert "987654321" not in output
    assert json.dumps({"password": MASK, "pin": MASK, "jobId": job_id, "attempt": 1}) in output


@pytest.mark.parametrize("is_closed", [False, True])
def test_jobs_run_although_nobody_reads_the_output(harness: Harness, is_closed: bool) -> None:
    worker = harness.start(output=subprocess.PIPE)
    assert worker.stdout
    with worker.stdout:
        if is_closed:
            worker.stdout.close()
        assert harness.outcomes(harness.submit(tasks.flood.job())) == ["succeeded"]
        assert harness.outcomes(harness.submit(tasks.chatter.job({}))) == ["failed"]


def test_a_slow_reader_learns_how_many_lines_were_dropped() -> None:
    read_fd, write_fd = os.pipe()
    writer = LineWriter(write_fd)
    long_line = b"x" * 16 * 1024 * 1024 + b"\n"
    writer.write(long_line)
    writer.write(b"one\ntwo\n")
    with open(read_fd, "rb") as reader:
        assert len(reader.readline()) == len(long_line)
        assert b"dropped 2 lines" in reader.readline()
    writer.flush(HANG_LIMIT.total_seconds())
    os.close(write_fd)


def test_the_program_of_a_secret_job_is_masked_while_attempts_share_its_process(
    harness: Harness, capfd: pytest.CaptureFixture[str]
) -> None:
    harness.start("--concurrency=2")
    harness.submit_and_await_start(tasks.hold.job("a"))
    harness.wait(harness.submit(tasks.spell.job("open sesame")))
    harness.release()
    output = harness.stop_and_read(capfd)
    assert f"echoed {MASK}" in output
    assert "sesame" not in output


@pytest.mark.parametrize("concurrency", [1, 2])
@pytest.mark.parametrize("leftover", ["thread", "daemon", "program"])
def test_what_a_secret_job_has_left_running_is_masked_during_a_later_job(
    harness: Harness, capfd: pytest.CaptureFixture[str], leftover: str, concurrency: int
) -> None:
    harness.start(f"--concurrency={concurrency}")
    harness.run(tasks.blab_later.job({"leave": leftover, "password": "open sesame"}))
    job_id = harness.submit_and_await_start(tasks.hold.job("a"))
    until((harness.directory / "printed").exists)
    harness.release()
    assert b"sesame" not in harness.wait(job_id).attempts[0].stdout_tail
    output = harness.stop_and_read(capfd)
    assert f"late {MASK}" in output
    assert "sesame" not in output


def test_the_mask_for_leftover_work_spares_the_progress_of_other_jobs_and_ends_with_that_work(harness: Harness) -> None:
    def repeat() -> Attempt:
        return harness.wait(harness.submit(tasks.repeat.job("blue"))).attempts[0]

    harness.start()
    harness.run(tasks.blab_later.job({"leave": "thread", "password": "blue"}))
    attempt = repeat()
    assert attempt.stdout_tail.startswith(MASK.encode())
    assert attempt.progress_value == '"blue"'
    (harness.directory / "started").touch()
    until(lambda: repeat().stdout_tail.startswith(b"blue"))
