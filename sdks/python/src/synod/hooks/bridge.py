"""Lets blocking functions and coroutines call each other, to any depth, within one chain of middleware.

A `def` middleware has to block until the `async def` inside it has ended, and so can't run on the event loop. Giving
each blocking function a thread of its own would separate a middleware from the thread-local state of its handler, such
as a database connection. So one thread runs all blocking functions of a chain: while it waits for a coroutine, it
serves the blocking calls that this coroutine makes. Context variables cross in both directions.
"""

from __future__ import annotations

import asyncio
import contextvars
import os
import queue
import threading
from collections.abc import Awaitable, Callable
from concurrent.futures import Future
from contextlib import suppress
from functools import partial
from typing import Any

RunLoop = Callable[["asyncio.Future[Any]"], object]
"""Runs an event loop in the calling thread until the future is done."""

_THREAD_NAME = "synod-middleware"
# How long the tasks that are left on a temporary loop have to end.
_CLOSE_TIMEOUT_SECONDS = 5
_UNSET = object()


class _Outcome:
    """How a function has ended on the other side of the bridge."""

    def __init__(self) -> None:
        self.is_final = False
        self.task: asyncio.Task[None] | None = None
        self._value: Any = None
        # A task that is cancelled before its first step records nothing.
        self._error: BaseException | None = asyncio.CancelledError()
        self._variables = contextvars.Context()

    def record(self, function: Callable[[], Any]) -> None:
        try:
            self._value, self._error = function(), None
        except BaseException as error:
            self._error = error
        self._variables = contextvars.copy_context()

    async def record_async(self, function: Callable[[], Awaitable[Any]]) -> None:
        try:
            self._value, self._error = await function(), None
        except BaseException as error:
            self._error = error
        self._variables = contextvars.copy_context()

    def finalize(self) -> None:
        self.is_final = True

    def unwrap(self) -> Any:
        for variable, value in self._variables.items():
            if variable.get(_UNSET) is not value:
                variable.set(value)
        if self._error is not None:
            raise self._error
        return self._value


class Bridge:
    """Serves one call of a chain.

    Args:
        loop: The event loop for the coroutines. Without one, the bridge creates a loop when it needs one.
        run_loop: Given if no other thread runs `loop`. The loop then pauses while a blocking function runs.
    """

    def __init__(self, loop: asyncio.AbstractEventLoop | None = None, run_loop: RunLoop | None = None) -> None:
        self._loop = loop
        self._run_loop = run_loop
        self._inbox: queue.SimpleQueue[Callable[[], None]] = queue.SimpleQueue()
        """What the loop asks the blocking thread to do."""
        self._wakeup: asyncio.Future[None] | None = None
        self._cancellable: asyncio.Task[Any] | None = None
        """The task that runs the innermost function, unless that function is a blocking one."""
        self._is_cancelled = False

    def cancel(self) -> None:
        """Cancels the innermost coroutine, unless it waits for a blocking function. Any thread may call this."""
        self._is_cancelled = True
        if loop := self._loop:
            # The loop may have been closed meanwhile.
            with suppress(RuntimeError):
                loop.call_soon_threadsafe(lambda: self._cancellable and self._cancellable.cancel())

    def wait_for(self, function: Callable[[], Awaitable[Any]]) -> Any:
        """Runs a coroutine function on the loop, and blocks until it has ended."""
        if self._loop is None:
            return self._wait_on_temporary_loop(function)
        outcome = _Outcome()
        self._loop.call_soon_threadsafe(self._start_task, function, outcome)
        while not outcome.is_final:
            self._take()()
        return outcome.unwrap()

    async def call_blocking(self, function: Callable[[], Any]) -> Any:
        """Runs a function in the thread that is in `wait_for`.

        A cancellation is passed on to the coroutine that the function waits for, and is raised when the function ends.
        """
        loop, pid = asyncio.get_running_loop(), os.getpid()
        outcome, variables, done = _Outcome(), contextvars.copy_context(), loop.create_future()
        request: Future[None] = Future()

        def serve() -> None:
            if not request.set_running_or_notify_cancel():
                return
            variables.run(outcome.record, function)
            if os.getpid() != pid:
                # The function has forked, and the fork can't use its parent's loop.
                outcome.unwrap()
                raise SystemExit(0)
            loop.call_soon_threadsafe(done.set_result, None)

        def withdraw() -> bool:
            is_withdrawn = request.cancel()
            if not is_withdrawn:
                self.cancel()
            return is_withdrawn

        task, self._cancellable = self._cancellable, None
        self._post(serve)
        try:
            await _outlast_cancellation(done, withdraw=withdraw)
        finally:
            self._cancellable = None if self._is_cancelled else task
        return outcome.unwrap()

    async def call_in_new_thread(self, function: Callable[[], Any]) -> Any:
        """Starts a chain from a coroutine. A pool could run out of threads, because each one waits for the loop."""
        loop = asyncio.get_running_loop()
        outcome, variables, done = _Outcome(), contextvars.copy_context(), loop.create_future()

        def run() -> None:
            variables.run(outcome.record, function)
            with suppress(RuntimeError):
                loop.call_soon_threadsafe(done.set_result, None)

        thread = threading.Thread(target=run, name=_THREAD_NAME, daemon=True)
        thread.start()
        await _outlast_cancellation(done, withdraw=self.cancel)
        thread.join()
        return outcome.unwrap()

    def _start_task(self, function: Callable[[], Awaitable[Any]], outcome: _Outcome) -> None:
        # A worker would count a task from `create_task` as work that the handler has started.
        outcome.task = asyncio.Task(outcome.record_async(partial(self._run_cancellable, function)), loop=self._loop)
        outcome.task.add_done_callback(lambda _: self._post(outcome.finalize))

    async def _run_cancellable(self, function: Callable[[], Awaitable[Any]]) -> Any:
        if self._is_cancelled:
            raise asyncio.CancelledError
        self._cancellable = asyncio.current_task()
        try:
            return await function()
        finally:
            self._cancellable = None

    def _post(self, action: Callable[[], None]) -> None:
        self._inbox.put(action)
        if self._wakeup is not None and not self._wakeup.done():
            self._wakeup.set_result(None)

    def _take(self) -> Callable[[], None]:
        while self._loop and self._run_loop and self._inbox.empty():
            self._wakeup = self._loop.create_future()
            self._run_loop(self._wakeup)
        return self._inbox.get()

    def _wait_on_temporary_loop(self, function: Callable[[], Awaitable[Any]]) -> Any:
        loop = self._loop = asyncio.new_event_loop()
        thread = None
        if is_loop_running():
            # A coroutine has made a blocking call, and one thread can't run two loops.
            thread = threading.Thread(target=_run_and_close, args=(loop,), name=_THREAD_NAME, daemon=True)
            thread.start()
        else:
            self._run_loop = loop.run_until_complete
        try:
            return self.wait_for(function)
        finally:
            self._loop = self._run_loop = self._wakeup = None
            if thread is None:
                _close(loop)
            else:
                loop.call_soon_threadsafe(loop.stop)
                thread.join()


def is_loop_running() -> bool:
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return False
    return True


async def _outlast_cancellation(done: asyncio.Future[None], *, withdraw: Callable[[], bool | None]) -> None:
    """A thread can't be cancelled, so a cancellation is raised only when it is done, or if `withdraw` returns True."""
    cancellation = None
    while not done.done():
        try:
            await asyncio.wait([done])
        except asyncio.CancelledError as error:
            cancellation = error
            if withdraw():
                break
    if cancellation is not None:
        raise cancellation


def _run_and_close(loop: asyncio.AbstractEventLoop) -> None:
    loop.run_forever()
    _close(loop)


def _close(loop: asyncio.AbstractEventLoop) -> None:
    try:
        if tasks := asyncio.all_tasks(loop):
            for task in tasks:
                task.cancel()
            loop.run_until_complete(asyncio.wait(tasks, timeout=_CLOSE_TIMEOUT_SECONDS))
        loop.run_until_complete(loop.shutdown_asyncgens())
    finally:
        loop.close()
