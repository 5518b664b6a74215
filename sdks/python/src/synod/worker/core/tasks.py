"""Structured concurrency for Python 3.10, which has no task groups."""

import asyncio
from collections.abc import Awaitable


async def race(*awaitables: Awaitable[object]) -> None:
    """Waits until one of the awaitables ends, and cancels the others. Raises the error of the one that ended."""
    tasks = [asyncio.ensure_future(awaitable) for awaitable in awaitables]
    try:
        done, _ = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
    finally:
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
    for task in tasks:
        if task in done and not task.cancelled():
            task.result()
