"""Runs the event loop that the `async def` handlers of a process share."""

import asyncio
from contextlib import suppress
from typing import Any


def run_until_done(loop: asyncio.AbstractEventLoop, future: asyncio.Future[Any]) -> None:
    """Unlike `run_until_complete`, this goes on if a handler stops the loop or one of its tasks calls `sys.exit`."""
    is_done = False

    def stop(_: object) -> None:
        nonlocal is_done
        is_done = True
        loop.stop()

    future.add_done_callback(stop)
    while not is_done:
        # The task has recorded the exception too, so whoever awaits that task gets it.
        with suppress(SystemExit, KeyboardInterrupt):
            loop.run_forever()
    future.result()


def run_until_readable(loop: asyncio.AbstractEventLoop, fd: int) -> None:
    readable: asyncio.Future[None] = loop.create_future()

    def notice() -> None:
        loop.remove_reader(fd)
        readable.set_result(None)

    loop.add_reader(fd, notice)
    run_until_done(loop, readable)


def run_for(loop: asyncio.AbstractEventLoop, seconds: float) -> None:
    elapsed: asyncio.Future[None] = loop.create_future()
    loop.call_later(seconds, elapsed.set_result, None)
    run_until_done(loop, elapsed)
