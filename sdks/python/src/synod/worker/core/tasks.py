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
    try:
        for task in tasks:
            if task in done and not task.cancelled():
                task.result()
    finally:
        # An error's traceback leads to this frame. The tasks would complete a reference cycle, which would keep the
        # caller's gRPC call and its connection open until a full garbage collection.
        del tasks, done, task, awaitables
