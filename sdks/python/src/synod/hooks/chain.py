"""Calls a list of middleware around a function, and notices the usual mistakes with `next`."""

from __future__ import annotations

import asyncio
import inspect
from collections.abc import Awaitable, Callable, Coroutine, Sequence
from contextlib import closing
from functools import partial
from typing import Any, Literal

from synod._warnings import warn_once
from synod.hooks.bridge import Bridge
from synod.hooks.registry import Hook


class MiddlewareError(RuntimeError):
    """A middleware has not called `next()`, has called it twice, or has not waited for it."""


class Chain:
    """One call of `layers`, outermost first, around `core`. Each layer gets `subject` and its `next`."""

    def __init__(self, layers: Sequence[Hook], subject: object, core: Hook) -> None:
        self._hooks = [*layers, core]
        self._subject = subject

    def run(self, bridge: Bridge) -> Any:
        """Blocks. All blocking functions run in the calling thread."""
        return self._call(bridge, 0)

    @property
    def needs_thread(self) -> bool:
        return not all(hook.is_async for hook in self._hooks)

    async def run_async(self) -> Any:
        bridge = Bridge(asyncio.get_running_loop())
        if self.needs_thread:
            return await bridge.call_in_new_thread(partial(self.run, bridge))
        return await self._call_async(bridge, 0)

    def _call(self, bridge: Bridge, index: int) -> Any:
        hook = self._hooks[index]
        if hook.is_async:
            return bridge.wait_for(partial(self._call_async, bridge, index))
        if index == len(self._hooks) - 1:
            return hook.function()
        with closing(_Next(hook, partial(self._call, bridge, index + 1))) as next:
            value = hook.function(self._subject, next)
            if next.is_unused and inspect.isawaitable(value):
                # A plain decorator has returned the coroutine of an `async def` middleware, which awaits `next()`.
                next.become_async(partial(self._call_async, bridge, index + 1))
                value = bridge.wait_for(lambda: value)
        return next.checked(value)

    async def _call_async(self, bridge: Bridge, index: int) -> Any:
        hook = self._hooks[index]
        if not hook.is_async:
            return await bridge.call_blocking(partial(self._call, bridge, index))
        if index == len(self._hooks) - 1:
            return await hook.function()
        with closing(_Next(hook, partial(self._call_async, bridge, index + 1))) as next:
            value = await hook.function(self._subject, next)
        return next.checked(value)


class _Next:
    """The `next` of one call of one middleware."""

    def __init__(self, middleware: Hook, inner: Callable[[], Any]) -> None:
        self._middleware = middleware
        self._inner = inner
        self._is_async = middleware.is_async
        self._state: Literal["unused", "called", "running", "ended"] = "unused"
        self._is_closed = False
        self._second_call: MiddlewareError | None = None
        self._coroutine: Coroutine[Any, Any, Any] | None = None
        self._result: Any = None

    def __call__(self) -> Any:
        if self._state != "unused":
            self._second_call = self._error("called next() twice: to run a job again, give it a retry policy")
            raise self._second_call
        self._state = "called"
        if self._is_async:
            self._coroutine = self._run_async()
            return self._coroutine
        self._start()
        try:
            self._result = self._inner()
        finally:
            self._state = "ended"
        return self._result

    @property
    def is_unused(self) -> bool:
        return self._state == "unused"

    def become_async(self, inner: Callable[[], Awaitable[Any]]) -> None:
        """Makes the call return a coroutine that awaits `inner`."""
        self._inner = inner
        self._is_async = True

    def close(self) -> None:
        """Call it when the middleware has ended."""
        self._is_closed = True
        if self._coroutine is not None and self._state == "called":
            self._coroutine.close()

    def checked(self, value: Any) -> Any:
        """Returns the middleware's result, given what it has returned."""
        if self._second_call is not None:
            raise self._second_call
        if self._coroutine is not None and value is self._coroutine:
            raise self._error("returned a coroutine instead of its result: write `return await next()`")
        if self._state in ("called", "running"):
            raise self._error("returned before next() had ended: write `return await next()`")
        if inspect.iscoroutine(value):
            value.close()
            raise self._error("returned a coroutine: make it an `async def`, and await that coroutine")
        if self._state == "unused" and (value is None or value is self):
            raise self._error("returned without calling next()")
        if value is None and self._result is not None:
            message = (
                f"the middleware {self._middleware.name} returned None, so the result of next() is used: return it"
            )
            warn_once((self._middleware.name, "no result"), message, at=self._middleware.code)
            return self._result
        return value

    async def _run_async(self) -> Any:
        self._start()
        try:
            self._result = await self._inner()
        finally:
            self._state = "ended"
        return self._result

    def _start(self) -> None:
        if self._is_closed:
            raise self._error("called next() after it had returned")
        self._state = "running"

    def _error(self, mistake: str) -> MiddlewareError:
        return MiddlewareError(f"the middleware {self._middleware.name} {mistake}")
