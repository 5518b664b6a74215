"""The keys that jobs inherit in real workers."""

import shutil
import uuid
from pathlib import Path
from unittest.mock import patch

import pytest

import synod

from . import keyed_tasks
from .harness import HANG_LIMIT, Harness, exit_status, until

VERSION_0_8 = "bb69ad56a041f63f47447208f77b68f04a9c0da0"


@pytest.fixture(autouse=True)
def _copy_tasks(harness: Harness) -> None:
    shutil.copy(Path(keyed_tasks.__file__), harness.directory)


@pytest.mark.parametrize(
    ("flags", "expected"),
    [
        ([], ["acme", None, "acme"]),
        (["--inherit-limit-key"], ["acme", "acme", "acme"]),
        (["--no-inherit-limit-key"], [None, None, "acme"]),
    ],
)
def test_the_workers_flag_decides_unless_a_client_has_its_own_option(
    harness: Harness, flags: list[str], expected: list[str | None]
) -> None:
    harness.start("keyed_tasks", *flags)
    assert harness.run(keyed_tasks.sender.with_options(limit_key="acme").job()) == expected
    assert harness.run(keyed_tasks.sender.job()) == [None, None, None]


@pytest.mark.parametrize("own_keys", [[], ["own"]], ids=["a single job", "a batch"])
def test_an_idempotency_key_ignores_only_the_limit_key_of_a_block(harness: Harness, own_keys: list[str]) -> None:
    name = uuid.uuid4().hex
    job: synod.models.JobSpec = {"handler": {"handler": name}, "queue": name}

    def send(block: str | None, own_keys: list[str]) -> list[str]:
        with synod.limit_key(block):
            if not own_keys:
                return [harness.client.submit(job, idempotency_key=name)]
            others: list[synod.models.JobSpec] = [{**job, "limit_key": key} for key in own_keys]
            return list(harness.client.submit_many([job, *others], idempotency_key=name))

    job_ids = send("acme", own_keys)
    assert send("globex", own_keys) == send(None, own_keys) == job_ids
    assert [harness.client.get(job_id).spec["limit_key"] for job_id in job_ids] == ["acme", *own_keys]
    with pytest.raises(synod.ConflictError):
        send("acme", ["other"])


def test_a_call_that_version_0_8_has_recorded_replays_unchanged(harness: Harness) -> None:
    with patch.dict(harness._environment, PYTHONPATH=harness.released_library(VERSION_0_8)):
        released = harness.start("keyed_tasks")
    job_id = harness.submit(keyed_tasks.caller.with_options(limit_key="acme").job())
    until(lambda: harness.client.get(job_id).wait_reason == "signal")
    released.terminate()
    assert exit_status(released) == 0

    harness.start("keyed_tasks")
    harness.client.signal(f"{job_id}.upgraded")
    assert harness.client.result(job_id, timeout=HANG_LIMIT) == [[None, 2], [None, 1], ["acme", None]]
    assert not any(b"differ" in attempt.stdout_tail for attempt in harness.wait(job_id).attempts)
