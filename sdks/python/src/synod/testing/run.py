"""Runs one attempt of a handler in the test's own process."""

from __future__ import annotations

import asyncio
from typing import Any, TypeVar

from synod.context import Cancelled, Context
from synod.handlers import Handler

Payload = TypeVar("Payload")
Result = TypeVar("Result")


def run_handler(handler: Handler[Payload, Result], payload: Payload, context: Context | None = None) -> Result:
    """Calls a handler once. Payload and result pass through JSON, and the handler's exceptions reach the caller."""
    data = handler.job(payload).spec["handler"]["payload"]
    return handler.decode_result(run_encoded(handler, data, context or Context(job_id="test")))


async def run_handler_async(
    handler: Handler[Payload, Result], payload: Payload, context: Context | None = None
) -> Result:
    """Like `run_handler`, for async tests. An `async def` handler runs in the test's event loop."""
    data = handler.job(payload).spec["handler"]["payload"]
    return handler.decode_result(await run_encoded_async(handler, data, context or Context(job_id="test")))


def run_encoded(handler: Handler[Any, Any], payload: bytes, context: Context) -> bytes:
    """Calls a handler with a JSON payload, and returns its result as JSON."""
    if not handler.is_async:
        return handler.encode_result(handler.invoke(handler.decode_payload(payload), context)) or b""
    if _is_loop_running():
        raise RuntimeError(f"{handler.name} is async and so is its caller: use run_handler_async or AsyncTestClient")
    return asyncio.run(run_encoded_async(handler, payload, context))


async def run_encoded_async(handler: Handler[Any, Any], payload: bytes, context: Context) -> bytes:
    """Like `run_encoded`. Cancelling the context cancels the handler's task, as it does in a worker."""
    if not handler.is_async:
        return await asyncio.to_thread(run_encoded, handler, payload, context)
    task = asyncio.ensure_future(handler.invoke(handler.decode_payload(payload), context))
    unsubscribe = context.on_cancel(lambda: task.get_loop().call_soon_threadsafe(task.cancel))
    try:
        return handler.encode_result(await task) or b""
    except asyncio.CancelledError:
        if context.cancelled:
            raise Cancelled(context.cancel_reason) from None
        raise
    finally:
        unsubscribe()


def _is_loop_running() -> bool:
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return False
    return True
