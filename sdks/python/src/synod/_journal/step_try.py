"""Runs a step's function once."""

from __future__ import annotations

import asyncio
import inspect
import threading
import time
from collections.abc import Awaitable
from datetime import timedelta
from typing import Any

from synod._journal.journal import Journal, Thrown
from synod._journal.running_steps import RunningStep, current_step
from synod._journal.runtimes import Runtime
from synod._journal.step_function import StepFunction
from synod._retries import SoftTimeout
from synod._try_signal import TrySignal, current_try
from synod._variable_scope import VariableScope
from synod.context import Cancelled


class TryTimedOut(Exception):
    """The function was still running at the step's timeout. The handler never gets this exception."""


async def run_try(
    running: RunningStep, function: StepFunction, timeout: timedelta | None, journal: Journal, runtime: Runtime
) -> Any:
    """Returns or raises only when the function has. A `StopIteration` is returned as `Thrown`."""
    if not running.has_run:
        running.started_at = time.monotonic()
    running.has_run = running.is_in_function = True
    try:
        with VariableScope(current_step, running):
            if timeout is None:
                return await _call(running, function, journal, runtime)
            return await _call_with_timeout(running, function, timeout, journal, runtime)
    finally:
        running.is_in_function = False
        if journal.clean_up.follows(journal.context):
            # The handler must not act on an outcome that its next attempt won't get.
            journal.cut_off(running)
            journal.raise_if_left()


async def _call(running: RunningStep, function: StepFunction, journal: Journal, runtime: Runtime) -> Any:
    try:
        value = function.call(journal.key_of(running.name))
    except StopIteration as error:
        return Thrown(error)
    if not inspect.isawaitable(value):
        return value
    if runtime.loop is None:
        getattr(value, "close", lambda: None)()
        raise journal.fail(f"the function of step {running.name!r} is async: make its caller an `async def` too")
    return await (value if running.signal is None else _await_until_aborted(value, running.signal))


async def _call_with_timeout(
    running: RunningStep, function: StepFunction, timeout: timedelta, journal: Journal, runtime: Runtime
) -> Any:
    signal = running.signal = TrySignal(journal.context)
    if journal.context._cancel_reason is not None:
        journal.raise_if_left()

    def time_out() -> None:
        try:
            journal.context.log(
                f"the step {running.name!r} has passed its timeout of {timeout.total_seconds():g} s: "
                "waiting for its function to heed its cancellation"
            )
        finally:
            signal.abort()

    # A timer of the event loop would not fire while a plain function blocks that loop.
    timer = threading.Timer(min(timeout.total_seconds(), threading.TIMEOUT_MAX), time_out)
    timer.name = "synod-worker-step-timeout"
    timer.daemon = True
    timer.start()
    try:
        with VariableScope(current_try, signal):
            value = await _call(running, function, journal, runtime)
        if not signal.is_aborted:
            return value
    except (Exception, Cancelled) as error:
        if not signal.is_aborted or isinstance(error, SoftTimeout):
            raise
    finally:
        timer.cancel()
        timer.join()
    raise TryTimedOut(f"the try took longer than {timeout.total_seconds():g} s")


async def _await_until_aborted(awaitable: Awaitable[Any], signal: TrySignal) -> Any:
    """Uses a task of its own, so that the timeout can't be mistaken for a cancellation of the caller."""
    task = asyncio.ensure_future(awaitable)
    unsubscribe = signal.on_abort(lambda: task.get_loop().call_soon_threadsafe(task.cancel))
    try:
        await asyncio.wait([task])
    except asyncio.CancelledError:
        if not signal.is_aborted:
            task.cancel()
        await asyncio.gather(task, return_exceptions=True)
        raise
    finally:
        unsubscribe()
    return None if task.cancelled() and signal.is_aborted else task.result()
