"""A named limit counts and pauses the jobs of several queues together."""

import asyncio
from datetime import timedelta

import pytest

from synod import errors
from synod.client import AsyncClient, Client
from synod.models import JobsWithoutKey, QueueKeys
from synod.testing.cluster import LocalCluster


@pytest.fixture
def queues(name: str) -> list[str]:
    return [f"{name}-hooks", f"{name}-mail"]


def test_a_limit_is_set_paused_reset_and_deleted(client: Client, name: str, queues: list[str]) -> None:
    limits = client.limits
    revision = limits.set(name, queues=queues, max_running_per_key=2, if_revision=0)
    limit = limits.get(name)
    assert (limit.settings, limit.revision) == ({"queues": queues, "max_running_per_key": 2}, revision)
    assert limit in limits.list()
    assert {"name": name, "limit": limit.settings} in client.definitions.export()
    with pytest.raises(errors.ConflictError):
        limits.set(name, queues=queues, if_revision=0)

    limits.pause(name, reason="moving", for_=timedelta(hours=1))
    assert limits.get(name).paused_until is not None
    limits.resume(name)
    assert limits.get(name).paused_until is None
    revision = limits.reset(name)
    assert limits.get(name).settings == {"queues": queues}

    limits.set_key(name, "acme", max_running=5)
    assert limits.get_key(name, "acme").limits == {"max_running": 5}
    with pytest.raises(errors.ConflictError):
        limits.delete(name)
    limits.delete(name, force=True, if_revision=revision)
    with pytest.raises(errors.NotFoundError):
        limits.get(name)


def test_a_paused_key_waits_in_all_queues_of_its_limit(client: Client, name: str, queues: list[str]) -> None:
    client.limits.set(name, queues=queues)
    client.limits.pause_key(name, "a/b c", reason="unpaid")
    job_ids = [client.submit({"queue": queue, "limit_key": "a/b c", "exec": {"command": "true"}}) for queue in queues]

    (key,) = client.limits.keys(name).busiest
    assert (key.ready, key.blocked_by, key.blocking_limit) == (2, "keyPaused", name)
    assert [(load.queue, load.ready) for load in key.queues] == [(queue, 1) for queue in queues]
    assert client.queues.get(queues[0]).limits == [name]
    client.limits.set_key(name, "other", max_running=2)
    assert [key.limit_key for key in client.limits.keys(name, paused=True).configured] == ["a/b c"]

    client.limits.resume_key(name, "a/b c")
    assert [client.wait(job_id).state for job_id in job_ids] == ["succeeded", "succeeded"]


def test_the_asynchronous_client_searches_keys_and_counts_the_jobs_without_one(
    synod_cluster: LocalCluster, name: str, queues: list[str]
) -> None:
    async def search() -> list[QueueKeys]:
        async with AsyncClient(synod_cluster.addresses) as client:
            await client.limits.set(name, queues=queues)
            await client.limits.pause(name)
            job_ids = [
                await client.submit({"queue": queues[0], "limit_key": limit_key, "exec": {"command": "true"}})
                for limit_key in ["Acme", "globex", ""]
            ]
            found = [await client.limits.keys(name, search="acm"), await client.queues.keys(queues[0], search="acm")]
            await client.cancel_many(job_ids=job_ids)
            return found

    for keys in asyncio.run(search()):
        assert [key.limit_key for key in keys.busiest] == ["Acme"]
        assert keys.without_key == JobsWithoutKey(ready=1, running=0)


def test_one_text_is_refused_as_the_list_of_queues(client: Client, name: str) -> None:
    with pytest.raises(errors.InvalidArgumentError) as refusal:
        client.limits.set(name, queues="mail")
    assert [violation.field for violation in refusal.value.violations] == ["queues"]
