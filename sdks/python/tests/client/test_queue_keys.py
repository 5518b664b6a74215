"""One limit key of a queue has its own limits and its own pause."""

import asyncio
from datetime import timedelta

import pytest

from synod import errors
from synod.client import AsyncClient, Client
from synod.models import JobSpec, QueueKeys, RateLimit
from synod.testing.cluster import LocalCluster

WRITES = ["set_key", "pause_key", "resume_key", "reset_key"]
KEY_METHODS = ["get_key", *WRITES]


@pytest.fixture
def queue(client: Client, name: str) -> str:
    client.queues.set(name, max_running_per_key=1)
    return name


def job_of(queue: str, limit_key: str) -> JobSpec:
    return {"queue": queue, "limit_key": limit_key, "exec": {"command": "true"}}


def test_a_paused_key_waits_while_other_keys_run(client: Client, queue: str) -> None:
    client.queues.pause_key(queue, "acme", reason="unpaid")
    job_id = client.submit(job_of(queue, "acme"))
    assert client.wait(client.submit(job_of(queue, "other"))).state == "succeeded"

    (key,) = client.queues.keys(queue).busiest
    assert (key.limit_key, key.ready, key.running, key.blocked_by) == ("acme", 1, 0, "keyPaused")
    assert (key.paused, key.pause_reason) == (True, "unpaid")
    assert isinstance(key.next_job_wait, timedelta)
    assert client.explain(job_id).hindrances[0].code == "keyPaused"

    client.queues.resume_key(queue, "acme")
    assert client.wait(job_id).state == "succeeded"


@pytest.mark.parametrize("limit_key", ["acme", "..", "a/b?c=d&e+f #ü"])
def test_a_key_keeps_its_limits_and_its_timed_pause_until_it_is_reset(
    client: Client, queue: str, limit_key: str
) -> None:
    queues = client.queues
    rate: RateLimit = {"tokens": 10, "per": timedelta(seconds=1), "burst": 20}
    revision = queues.set_key(queue, limit_key, max_running=5, rate=rate, if_revision=0)
    queues.pause_key(queue, limit_key, for_=timedelta(hours=1))

    key = queues.get_key(queue, limit_key)
    assert (key.limit_key, key.limits, key.revision) == (limit_key, {"max_running": 5, "rate": rate}, revision)
    assert (key.paused, key.paused_until is not None) == (False, True)
    with pytest.raises(errors.ConflictError):
        queues.set_key(queue, limit_key, max_running=6, if_revision=0)
    assert queues.set_key(queue, limit_key, **key.limits) == revision

    queues.reset_key(queue, limit_key)
    key = queues.get_key(queue, limit_key)
    assert (key.limits, key.revision, key.paused_until) == ({}, 0, None)


def test_a_list_of_paused_keys_leaves_out_other_keys_on_all_pages(
    client: Client, queue: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("synod.client._sync.keys._PAGE_SIZE", 1)
    client.queues.pause_key(queue, "a")
    client.queues.set_key(queue, "b", max_running=2)
    client.queues.pause_key(queue, "c", for_=timedelta(hours=1))

    assert [key.limit_key for key in client.queues.keys(queue, paused=True).configured] == ["a", "c"]


def test_the_asynchronous_client_lists_the_keys_of_all_pages(
    synod_cluster: LocalCluster, queue: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("synod.client._async.keys._PAGE_SIZE", 1)

    async def configure_and_list() -> QueueKeys:
        async with AsyncClient(synod_cluster.addresses) as client:
            await client.queues.pause_key(queue, "b")
            await client.queues.set_key(queue, "a", max_running=2)
            await client.submit(job_of(queue, "b"))
            return await client.queues.keys(queue)

    keys = asyncio.run(configure_and_list())
    assert [key.limit_key for key in keys.configured] == ["a", "b"]
    assert [key.limit_key for key in keys.busiest] == ["b"]
    assert not keys.partial


@pytest.mark.parametrize("method", KEY_METHODS)
@pytest.mark.parametrize("limit_key", ["", None, 42])
def test_a_key_that_is_empty_or_no_text_is_refused(client: Client, method: str, limit_key: object) -> None:
    with pytest.raises(errors.InvalidArgumentError) as refusal:
        getattr(client.queues, method)("mail", limit_key)
    assert [violation.field for violation in refusal.value.violations] == ["limit_key"]


@pytest.mark.parametrize("method", WRITES)
def test_a_queue_without_a_limit_per_key_refuses_changes_to_a_key(client: Client, name: str, method: str) -> None:
    with pytest.raises(errors.ConflictError) as refusal:
        getattr(client.queues, method)(name, "acme")
    assert refusal.value.reason == "KEYS_NOT_TRACKED"
