"""Forks while its clients have idle and busy connections. Fails if a process gets an answer that is not its own."""

import asyncio
import os
import sys
import threading
from datetime import timedelta

from synod.client import AsyncClient, Client
from synod.models import JobSpec

LATER: JobSpec = {"exec": {"command": "true"}, "delay": timedelta(hours=1)}

client = Client()
async_client = AsyncClient()


async def use_both_clients() -> None:
    for number in range(10):
        labels = {"call": f"{os.getpid()}-{number}"}
        job_id = client.submit({**LATER, "labels": labels})
        assert (await async_client.get(job_id)).spec["labels"] == labels
        assert client.get(job_id).job_id == job_id


def start_child() -> int:
    pid = os.fork()
    if pid == 0:
        asyncio.run(use_both_clients())
        client.close()
        sys.exit(0)
    return pid


awaited = client.submit(LATER)
states: list[str] = []
waiter = threading.Thread(target=lambda: states.append(client.wait(awaited).state), daemon=True)
waiter.start()

loop = asyncio.new_event_loop()
loop.run_until_complete(use_both_clients())
children = [start_child() for _ in range(4)]
loop.run_until_complete(use_both_clients())
assert [os.waitpid(pid, 0)[1] for pid in children] == [0, 0, 0, 0]

loop.run_until_complete(use_both_clients())
client.cancel(awaited)
waiter.join()
assert states == ["cancelled"]
