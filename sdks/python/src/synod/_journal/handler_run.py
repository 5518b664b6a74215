"""Surrounds a handler's function for its journal. Most attempts make no durable call, and never get a journal."""

from __future__ import annotations

import asyncio
import inspect
import threading
from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from synod._journal.runtimes import BLOCKING, OnLoop, current_task, run_blocking

if TYPE_CHECKING:
    from synod._journal.journal import Journal
    from synod.context import Context


def run_handler(context: Context, invoke: Callable[[], Any], is_async: bool) -> Any:
    """Calls `invoke`, and lets the running steps settle afterwards. May return an awaitable, as `invoke` may.

    A suspension or a misuse is raised here again, whatever the handler has done with the exception.
    """
    if is_async:
        return _await_handler(context, invoke)
    context._handler_thread_id = threading.get_ident()
    if context._create_journal is None:
        # Unlike a worker, a test may call a `def` handler from a task.
        context._open_journal().blocked_task = current_task()
    try:
        value = invoke()
    except BaseException as error:
        if journal := _mark_ended(context):
            run_blocking(journal.end(BLOCKING, error))
        raise
    if value is not None and inspect.isawaitable(value):
        return _await_handler(context, lambda: value)
    if journal := _mark_ended(context):
        run_blocking(journal.end(BLOCKING, None))
    return value


async def _await_handler(context: Context, invoke: Callable[[], Awaitable[Any]]) -> Any:
    try:
        value = await invoke()
        # A task that the handler has just created comes to its first durable call, so that the journal knows of it.
        with suppress(asyncio.CancelledError):
            await asyncio.sleep(0)
    except BaseException as error:
        if not isinstance(error, GeneratorExit) and (journal := _mark_ended(context)):
            await journal.end(OnLoop(asyncio.get_running_loop()), error)
        raise
    if journal := _mark_ended(context):
        await journal.end(OnLoop(asyncio.get_running_loop()), None)
    return value


def _mark_ended(context: Context) -> Journal | None:
    """Returns the journal, if there is one. A journal that is created later refuses all calls."""
    with context._lock:
        context._has_handler_ended = True
        return context._journal
