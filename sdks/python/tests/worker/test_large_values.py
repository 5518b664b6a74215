"""Large values with real workers, and the directory store of `synod dev`."""

import shutil
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

import synod

from . import large_tasks
from .harness import HANG_LIMIT, Harness, until

TEXT = "größe 🙂" * 100_000


def start_worker(harness: Harness, *arguments: str) -> None:
    shutil.copy(Path(large_tasks.__file__), harness.directory)
    harness.start("large_tasks", *arguments)


def store_of(harness: Harness) -> Path:
    status = harness.client.cluster_status().value_store
    assert status is not None
    return Path(status.location)


def objects_of(harness: Harness) -> set[Path]:
    """Leaves out the folder of markers, in which the cluster keeps replacing a file."""
    return {path for path in store_of(harness).glob("values-*/**/*") if path.is_file()}


@contextmanager
def store_away(harness: Harness) -> Iterator[None]:
    store = store_of(harness)
    away = store.rename(store.with_name("away"))
    try:
        yield
    finally:
        away.rename(store)


@pytest.mark.parametrize("concurrency", [1, 2])
def test_large_values_are_invisible_in_handlers_and_listeners(harness: Harness, concurrency: int) -> None:
    start_worker(harness, f"--concurrency={concurrency}")
    assert harness.run(large_tasks.shout.job(TEXT)) == TEXT.upper()
    sizes = harness.directory / "sizes"
    until(lambda: sizes.exists() and sizes.read_text())
    assert sizes.read_text() == f"{len(TEXT)} {len(TEXT.upper())}\n"

    flow = (
        synod.Workflow()
        .step("one", large_tasks.shout_async.job("x" * 300_000))
        .step("many", large_tasks.shout.job("y" * 70_000), for_each=["a", "b"])
        .step("last", large_tasks.result_sizes.job(), needs=["one", "many"], for_each=["a", "b"])
    )
    assert harness.client.run(flow, timeout=HANG_LIMIT) == {
        "one": "X" * 300_000,
        "many": ["Y" * 70_000] * 2,
        "last": [[300_000, 70_000, 70_000]] * 2,
    }
    assert harness.run(large_tasks.gathers.job()) == [*range(60_000, 60_006), 300_000, *[60_000] * 4]


def test_results_wait_for_the_store_beyond_their_timeout_until_it_is_back_or_they_are_cancelled(
    harness: Harness, capfd: pytest.CaptureFixture[str]
) -> None:
    start_worker(harness, "--concurrency=4")
    with store_away(harness):
        job_ids = [harness.submit(large_tasks.returns_much.job(in_step)) for in_step in [False, True] * 2]
        for job_id in job_ids:
            harness.await_output(f"Job {job_id} waits for the value store")
        for job_id in job_ids[2:]:
            harness.client.cancel(job_id)
            assert harness.outcomes(job_id) == ["cancelled"]
        time.sleep(large_tasks.TIMEOUT.total_seconds())
    for job_id in job_ids[:2]:
        [attempt] = harness.wait(job_id).attempts
        assert (attempt.state, len(attempt.result)) == ("succeeded", 100_002)
        assert attempt.stderr_tail.count(b"waits for the value store") == 1


def test_a_replay_waits_for_a_store_that_is_away_and_fails_for_good_without_its_value(harness: Harness) -> None:
    start_worker(harness)
    client = harness.client
    waiting = harness.submit(large_tasks.replays.job())
    until(lambda: client.get(waiting).wait_reason == "signal")
    with store_away(harness):
        client.signal(f"{waiting}.go")
        until(lambda: client.get(waiting).wait_reason == "valueStore" or "store" in client.explain(waiting).summary)
    assert client.result(waiting, timeout=HANG_LIMIT) == waiting * 100_000
    assert client.get(waiting).failed_attempts == 0

    earlier_objects = objects_of(harness)
    failing = harness.submit(large_tasks.replays.with_options(retry={"max_attempts": 3}).job())
    until(lambda: client.get(failing).wait_reason == "signal")
    [value] = objects_of(harness) - earlier_objects
    value.unlink()
    client.signal(f"{failing}.go")
    job = harness.wait(failing)
    assert (job.state, job.failed_attempts, job.attempts[-1].error_type) == ("failed", 1, "valueMissing")
    assert job.journal and (ref := job.journal.entries[0].value_ref)
    assert f"the result of step 'fetch' (SHA-256 {ref['sha256']})" in job.attempts[-1].message


def test_a_cluster_adopts_the_store_that_it_sees(harness: Harness) -> None:
    assert Path(harness.client.adopt_value_store()) == store_of(harness)
