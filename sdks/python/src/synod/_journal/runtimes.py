"""The two ways in which a durable call waits: by blocking its thread, or on an event loop.

Each call is written once, as a coroutine that awaits only the methods of its runtime. The methods of `Blocking` never
yield, so `run_blocking` can take such a coroutine to its end without an event loop.
"""

from __future__ import annotations

import asyncio
import threading
import time
from collections.abc import Coroutine
from concurrent.futures import Future
from contextlib import suppress
from typing import Any, TypeVar

Value = TypeVar("Value")

# An exception needs about three turns to pass one `gather` or task group, and those may be nested.
TURNS_FOR_OTHER_TASKS = 20


class Blocking:
    loop = None

    async def wait(self, future: Future[Any], timeout_seconds: float | None = None) -> None:
        """Returns when the future is done, or when the timeout has passed."""
        if not future.done():
            done = threading.Event()
            future.add_done_callback(lambda _: done.set())
            done.wait(timeout_seconds)

    async def sleep(self, seconds: float) -> None:
        time.sleep(seconds)

    async def let_other_tasks_run(self) -> None:
        """A blocking caller shares its thread with no task."""


class OnLoop:
    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self.loop = loop

    async def wait(self, future: Future[Any], timeout_seconds: float | None = None) -> None:
        """Like `Blocking.wait`. Cancelling the caller doesn't cancel the future, which others may be waiting for."""
        if future.done():
            return
        done = self.loop.create_future()

        def wake(_: object) -> None:
            # The loop may have been closed meanwhile.
            with suppress(RuntimeError):
                self.loop.call_soon_threadsafe(done.set_result, None)

        future.add_done_callback(wake)
        await asyncio.wait([done], timeout=timeout_seconds)

    async def sleep(self, seconds: float) -> None:
        await asyncio.sleep(seconds)

    async def let_other_tasks_run(self) -> None:
        for _ in range(TURNS_FOR_OTHER_TASKS):
            await asyncio.sleep(0)


Runtime = Blocking | OnLoop
BLOCKING = Blocking()


def run_blocking(coroutine: Coroutine[Any, Any, Value]) -> Value:
    try:
        coroutine.send(None)
    except StopIteration as stop:
        value: Value = stop.value
        return value
    raise AssertionError("a blocking call awaits only its runtime")


def current_task() -> asyncio.Task[Any] | None:
    try:
        return asyncio.current_task()
    except RuntimeError:
        return None
