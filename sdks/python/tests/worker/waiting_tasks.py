"""Handlers that wait for jobs of the same worker."""

from concurrent.futures import ThreadPoolExecutor

import synod


@synod.handler("page")
def page() -> int:
    return 1


@synod.handler("chapter")
async def chapter() -> int:
    async with synod.AsyncClient() as client:
        return len(await client.run({**page.job().spec, "array": {"size": 2}}))


@synod.handler("book")
def book() -> int:
    with synod.Client() as client, ThreadPoolExecutor() as threads:
        return threads.submit(lambda: client.run(chapter.job())).result()
