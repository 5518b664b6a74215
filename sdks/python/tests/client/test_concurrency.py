import asyncio
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from pathlib import Path

import pytest

from synod.client import AsyncClient, Client
from synod.models import JobSpec
from synod.testing.cluster import LocalCluster

pytestmark = pytest.mark.filterwarnings("error")

LATER: JobSpec = {"exec": {"command": "true"}, "delay": timedelta(hours=1)}


def test_clients_that_were_used_before_a_fork_work_on_both_sides(synod_cluster: LocalCluster) -> None:
    program = Path(__file__).with_name("forking_program.py")
    subprocess.run([sys.executable, program], env=synod_cluster.env, check=True)


def test_threads_get_their_own_answers(client: Client) -> None:
    def round_trip(label: str) -> str:
        return client.get(client.submit({**LATER, "labels": {"n": label}})).spec["labels"]["n"]

    labels = [str(number) for number in range(200)]
    with ThreadPoolExecutor(16) as threads:
        assert list(threads.map(round_trip, labels)) == labels


def test_an_async_client_outlives_its_event_loop(synod_cluster: LocalCluster) -> None:
    client = AsyncClient(synod_cluster.addresses)
    job_id = asyncio.run(client.submit(LATER))
    assert asyncio.run(client.get(job_id)).job_id == job_id


@pytest.mark.anyio
async def test_hundreds_of_waits_leave_room_for_other_calls(synod_cluster: LocalCluster) -> None:
    async with AsyncClient(synod_cluster.addresses) as client:
        ids = await asyncio.gather(*(client.submit(LATER) for _ in range(400)))
        waits = [asyncio.create_task(client.wait(job_id)) for job_id in ids]
        assert await client.get(ids[0])
        for abandoned in waits[:200]:
            abandoned.cancel()
        await asyncio.gather(*(client.cancel(job_id) for job_id in ids))
        finished = await asyncio.gather(*waits[200:])
        assert [(job.job_id, job.state) for job in finished] == [(job_id, "cancelled") for job_id in ids[200:]]


@pytest.mark.anyio
async def test_streams_and_lists_work_with_asyncio(synod_cluster: LocalCluster, name: str) -> None:
    async with AsyncClient(synod_cluster.addresses) as client, client.events(queue=name) as events:
        job_id = await client.submit({"queue": name, "exec": {"command": "echo", "args": ["hi"]}})
        assert (await anext(events)).job_id == job_id
        assert [chunk.data async for chunk in client.logs(job_id, follow=True)] == [b"hi\n"]
        assert [job.job_id async for job in client.list(queue=name)] == [job_id]


@pytest.mark.anyio
async def test_a_stream_goes_on_after_a_read_was_cancelled(synod_cluster: LocalCluster, name: str) -> None:
    async with AsyncClient(synod_cluster.addresses) as client, client.events(queue=name) as events:
        with pytest.raises(asyncio.TimeoutError):
            await asyncio.wait_for(anext(events), 0.05)
        job_id = await client.submit({**LATER, "queue": name})
        assert (await anext(events)).job_id == job_id
