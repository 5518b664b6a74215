"""Runs an attempt inside the registered middleware, for the worker and for the test helpers."""

from __future__ import annotations

import asyncio
import inspect
from collections.abc import Awaitable, Callable
from functools import partial
from typing import TYPE_CHECKING, Any

from synod._invocation.result import ResultEncoder
from synod._journal.handler_run import run_handler
from synod.context import Cancelled, Context
from synod.hooks.bridge import Bridge, is_loop_running
from synod.hooks.chain import Chain
from synod.hooks.registry import Hook, around_attempts, around_returned_awaitables

if TYPE_CHECKING:
    from synod.handlers import Handler


def needs_no_thread(handler: Handler[Any, Any]) -> bool:
    """Whether a handler and all of its middleware run on an event loop."""
    return handler.is_async and all(entry.for_async.is_async for entry in around_attempts.entries)


def run_attempt(
    handler: Handler[Any, Any], context: Context, invoke: Callable[[], Any], create_bridge: Callable[[], Bridge]
) -> bytes | Awaitable[bytes | None] | None:
    """Calls `invoke`, which decodes the payload and invokes the handler, inside the middleware.

    Returns the result as `Handler.encode_result` does, or an awaitable of that. An async handler on an event loop
    always yields an awaitable.
    """
    # A test may pass a stand-in of its own, which has no journal.
    if issubclass(type(context), Context):
        context._definition = handler
        invoke = partial(run_handler, context, invoke, handler.is_async)
    if not around_attempts.entries:
        value = invoke()
        is_pending = value is not None and inspect.isawaitable(value)
        return _encode_awaited(handler, value) if is_pending else handler.encode_result(value)
    attempt = _Attempt(handler, context, invoke)
    return attempt.run_async() if handler.is_async and is_loop_running() else attempt.run(create_bridge())


async def _encode_awaited(handler: Handler[Any, Any], awaitable: Awaitable[Any]) -> bytes | None:
    return handler.encode_result(await awaitable)


class _Attempt:
    def __init__(self, handler: Handler[Any, Any], context: Context, invoke: Callable[[], Any]) -> None:
        self._handler = handler
        self._context = context
        self._invoke = invoke
        self._layers = around_attempts.hooks(around_async=handler.is_async)
        self._result = ResultEncoder(handler.encode_result)
        self._handler_error: BaseException | None = None

    def run(self, bridge: Bridge) -> bytes | None:
        call = self._call_async if self._handler.is_async else lambda: self._call(bridge)
        unsubscribe = self._context.on_cancel(bridge.cancel)
        try:
            value = Chain(self._layers, self._context, Hook(call, self._handler.is_async)).run(bridge)
            self._raise_swallowed_stop()
            return self._result.finish(value)
        except asyncio.CancelledError:
            if self._context.cancelled:
                raise Cancelled(self._context.cancel_reason) from None
            raise
        finally:
            unsubscribe()

    async def run_async(self) -> bytes | None:
        value = await Chain(self._layers, self._context, Hook(self._call_async, is_async=True)).run_async()
        self._raise_swallowed_stop()
        return self._result.finish(value)

    def _call(self, bridge: Bridge) -> Any:
        try:
            self._context.raise_if_cancelled()
            value = self._invoke()
            if inspect.isawaitable(value):
                value = self._wait_for(value, bridge)
            self._result.check(value)
            return value
        except BaseException as error:
            self._handler_error = error
            raise

    async def _call_async(self) -> Any:
        try:
            self._context.raise_if_cancelled()
            value = await self._invoke()
            self._result.check(value)
            return value
        except BaseException as error:
            self._handler_error = error
            raise

    def _wait_for(self, awaitable: Awaitable[Any], bridge: Bridge) -> Any:
        return Chain(around_returned_awaitables, self._context, Hook(lambda: awaitable, is_async=True)).run(bridge)

    def _raise_swallowed_stop(self) -> None:
        """Middleware may handle an error, but a handler that was stopped or has snoozed has not done its work."""
        error = self._handler_error
        if error is not None and (self._context.cancelled or not isinstance(error, Exception | asyncio.CancelledError)):
            raise error
