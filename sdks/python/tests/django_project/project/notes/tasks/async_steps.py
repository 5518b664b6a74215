"""Async steps in and around `atomic` blocks, which are open in another thread than the event loop's."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import ExitStack, asynccontextmanager

from asgiref.sync import async_to_sync, sync_to_async
from django.db import transaction

import synod

from ..models import Note

started_steps: list[str] = []
_shared_atomic = transaction.atomic()
"""Is entered many times, like the Atomic of a decorated function."""


@asynccontextmanager
async def async_atomic() -> AsyncIterator[None]:
    stack = ExitStack()
    await sync_to_async(stack.enter_context)(_shared_atomic)
    try:
        yield
    finally:
        await sync_to_async(stack.close)()


async def write_in_step(text: str) -> None:
    async def write() -> None:
        started_steps.append(text)
        async with async_atomic():
            await Note.objects.acreate(text=text)

    await synod.current_async_context().step(text, write)


@synod.task
def inside_blocking_atomic(text: str) -> None:
    with transaction.atomic():
        async_to_sync(write_in_step)(text)


@synod.task
async def inside_async_atomic(text: str) -> None:
    async with async_atomic():
        await write_in_step(text)


@synod.task
async def after_atomic(text: str) -> None:
    async with async_atomic():
        await Note.objects.acount()
    await write_in_step(text)


@synod.task
async def beside_atomic_of_other_step() -> None:
    """One step begins and ends while another step holds a transaction."""
    context = synod.current_async_context()
    has_entered, may_leave = asyncio.Event(), asyncio.Event()

    async def hold() -> None:
        async with async_atomic():
            has_entered.set()
            await may_leave.wait()

    async def run_beside() -> None:
        await has_entered.wait()
        try:
            await context.step("beside", lambda: None)
        finally:
            may_leave.set()

    # Both tasks inherit this block, which has ended and must not be mistaken for the one in `hold`.
    async with async_atomic():
        pass
    await asyncio.gather(context.step("hold", hold), run_beside())
