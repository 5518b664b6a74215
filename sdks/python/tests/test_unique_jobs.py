from datetime import timedelta

import pytest

import synod
from synod.testing import TestClient


@synod.handler("reindex", unique_key="index", delay=timedelta(hours=1))
def reindex(version: int) -> int:
    return version


@pytest.fixture(params=["test client", "cluster"])
def any_client(request: pytest.FixtureRequest) -> synod.Client:
    client: synod.Client = (
        request.getfixturevalue("synod_client") if request.param == "cluster" else TestClient(reindex)
    )
    return client


def test_duplicates_are_merged_into_the_pending_job(any_client: synod.Client) -> None:
    jobs = [reindex.job(1), reindex.job(2)]
    first, dropped = any_client.submit_many(jobs, idempotency_key="reindex")
    assert any_client.get(first).spec["handler"]["payload"] == b"1"

    last = any_client.submit(reindex.job(3, on_duplicate="replace", max_delay=timedelta(hours=2)))
    assert first == dropped == last
    assert (first.duplicate, dropped.duplicate, last.duplicate) == (False, True, True)
    assert any_client.get(first).spec["handler"]["payload"] == b"3"

    any_client.cancel(first)
    again = any_client.submit_many(jobs, idempotency_key="reindex")
    assert [(job_id, job_id.duplicate) for job_id in again] == [(first, False), (first, True)]


def test_a_submission_during_a_run_gets_its_own_run() -> None:
    runs: list[int] = []

    @synod.handler("refresh", unique_key="cache")
    def refresh(version: int) -> None:
        if version == 1:
            assert client.get(client.submit(refresh.job(2))).wait_reason == "uniqueKey"
        runs.append(version)

    client = TestClient(refresh)
    client.submit(refresh.job(1))
    client.drain()
    assert runs == [1, 2]


@synod.handler("recount", delay=timedelta(hours=1))
def recount(version: int) -> int:
    return version


@pytest.mark.filterwarnings("ignore:a job will not run")
def test_a_job_is_not_merged_into_a_job_of_another_handler(any_client: synod.Client) -> None:
    with pytest.raises(synod.errors.ConflictError) as caught:
        any_client.submit_many([reindex.job(1, unique_key="shop"), recount.job(1, unique_key="shop")])
    assert caught.value.reason == "HANDLER_CONFLICT"
    first = any_client.submit(recount.job(1, unique_key="shop"))
    assert not first.duplicate
    with pytest.raises(synod.errors.ConflictError, match="its own keys"):
        any_client.submit(reindex.job(1, unique_key="shop", on_duplicate="drop"))
    assert any_client.submit(reindex.job(2, unique_key="shop", on_duplicate="replace")) == first
    any_client.cancel(first)


def test_jobs_are_found_by_their_unique_key(any_client: synod.Client) -> None:
    first = any_client.submit(reindex.job(1, unique_key="own:1"))
    any_client.cancel(first)
    second, other = any_client.submit_many([reindex.job(2, unique_key="own:1"), reindex.job(3, unique_key="own:2")])
    assert [job.job_id for job in any_client.list(unique_key="own:1")] == [second, first]
    any_client.cancel(second)
    any_client.cancel(other)


@pytest.mark.parametrize("key", [None, ""])
def test_a_filter_without_its_key_is_refused(any_client: synod.Client, key: str) -> None:
    with pytest.raises(synod.InvalidArgumentError, match="unique_key: is empty or None"):
        any_client.list(unique_key=key)
    with pytest.raises(synod.InvalidArgumentError, match="unique_key: is empty or None"):
        any_client.delete_many(queue="default", unique_key=key)


def test_drop_adds_no_job_during_a_run_and_one_afterwards() -> None:
    runs: list[int] = []

    @synod.handler("scan", unique_key="library", on_duplicate="drop")
    def scan(number: int) -> None:
        assert client.submit(scan.job(0)).duplicate
        runs.append(number)

    client = TestClient(scan)
    client.run(scan.job(1))
    client.run(scan.job(2))
    assert runs == [1, 2]


def test_an_idempotency_key_matches_from_a_second_trace(any_client: synod.Client) -> None:
    jobs = [recount.job(1, labels={"traceparent": f"00-{digit * 32}-{digit * 16}-01"}) for digit in "ab"]
    first, second = (any_client.submit(job, idempotency_key="traced") for job in jobs)
    assert first == second
    any_client.cancel(first)
