"""Handlers that run into their timeouts, or fail in ways that `retry_for` has to tell apart."""

import asyncio
import functools
import os
import socket
import threading
import time
from datetime import timedelta

import synod

SOON = timedelta(milliseconds=500)
FOREVER_SECONDS = 3_600


@synod.handler("block_softly", soft_timeout=SOON)
def block_softly(how: str) -> str:
    try:
        while how == "loop":
            time.sleep(0.01)
        if how == "sleep":
            time.sleep(FOREVER_SECONDS)
        ours, theirs = socket.socketpair()
        with ours, theirs:
            ours.recv(1)
    except synod.SoftTimeout:
        return "partial"
    return "complete"


@synod.handler("await_softly", soft_timeout=SOON)
async def await_softly() -> str:
    try:
        await asyncio.sleep(FOREVER_SECONDS)
    except synod.SoftTimeout:
        await asyncio.sleep(0)
        return "partial"
    return "complete"


@synod.handler("await_softly_wrapped", soft_timeout=SOON)
@functools.wraps(await_softly.function)
def await_softly_wrapped() -> object:
    return await_softly.function()


@synod.handler("oversleep", retry_for=(OSError,))
def oversleep() -> None:
    time.sleep(FOREVER_SECONDS)


@synod.handler("await_interrupt_timer")
def await_interrupt_timer() -> None:
    while not any(thread.name == "synod-worker-interrupt" for thread in threading.enumerate()):
        time.sleep(0.01)


@synod.handler("flaky", retry_for=(OSError,), retry={"max_attempts": 3, "initial": timedelta(0)})
def flaky(how: str, context: synod.Context) -> None:
    if how == "crash":
        os._exit(3)
    raise ConnectionError(context.is_last_try) if how == "connection" else ValueError
