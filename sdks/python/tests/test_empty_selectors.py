"""An unset variable never makes a bulk action select more jobs, on a cluster or with a test client."""

from datetime import timedelta
from typing import Any

import pytest

import synod
from synod.models import JobFilter
from synod.testing import TestClient

EMPTY_CONDITIONS: list[tuple[str, Any]] = [
    ("queue", None),
    ("queue", ""),
    ("schedule", None),
    ("schedule", ""),
    ("states", None),
    ("states", []),
    ("states", set()),
    ("unique_keys", []),
    ("worker", ""),
    ("text", ""),
    ("date", None),
    ("until", None),
]


@pytest.fixture(params=["cluster", "memory"])
def any_client(request: pytest.FixtureRequest) -> synod.Client:
    client: synod.Client = request.getfixturevalue("synod_client") if request.param == "cluster" else TestClient()
    return client


@pytest.mark.parametrize("action", ["cancel_many", "retry_many", "change_many", "delete_many"])
@pytest.mark.parametrize("dry_run", [False, True])
def test_a_bulk_action_refuses_an_empty_selector(any_client: synod.Client, action: str, dry_run: bool) -> None:
    act = getattr(any_client, action)
    for name, value in EMPTY_CONDITIONS:
        with pytest.raises(synod.InvalidArgumentError, match=f"{name}: is empty or None"):
            act(labels={"customer": "42"}, dry_run=dry_run, **{name: value})
    with pytest.raises(synod.InvalidArgumentError, match="labels: is empty or None"):
        act(queue="mail", labels=None, dry_run=dry_run)
    with pytest.raises(synod.InvalidArgumentError, match="job_ids: is None"):
        act(None, dry_run=dry_run)
    with pytest.raises(synod.InvalidArgumentError, match="job_ids: is None"):
        act(None, labels={}, child_jobs=True, dry_run=dry_run)


def test_reads_and_deliberate_selections_are_accepted(any_client: synod.Client) -> None:
    job_id = any_client.submit({"exec": {"command": "true"}, "queue": "selectors", "delay": timedelta(hours=1)})

    assert any_client.count(queue="selectors", schedule="", states=[]).total == 1
    assert job_id in any_client.cancel_many(dry_run=True).job_ids
    assert any_client.cancel_many([]).job_ids == []
    assert any_client.cancel_many(None, queue="selectors", labels={}).job_ids == [job_id]


def test_several_unique_keys_select_only_their_jobs(any_client: synod.Client) -> None:
    first, second, other = (
        any_client.submit(
            {"exec": {"command": "true"}, "queue": "keys", "unique_key": key, "delay": timedelta(hours=1)}
        )
        for key in ("a", "b", "c")
    )

    conditions: JobFilter = {"queue": "keys", "unique_keys": ["a", "b", "unused"]}
    assert any_client.count(**conditions).total == 2
    assert [job.job_id for job in any_client.list(**conditions)] == [second, first]
    assert any_client.cancel_many(queue="keys", unique_keys=["a", "b"]).job_ids == [second, first]
    assert any_client.cancel_many(queue="keys").job_ids == [other]
