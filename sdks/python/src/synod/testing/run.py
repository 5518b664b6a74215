"""Runs one attempt of a handler in the test's own process."""

from __future__ import annotations

import asyncio
import contextvars
import inspect
from collections.abc import Awaitable, Callable
from typing import Any, TypeVar, overload

from synod._clock import monotonic_seconds
from synod._current_context import running_context, running_in
from synod._warnings import warn_once
from synod.context import Cancelled, Context
from synod.handlers import Handler, HandlerJob
from synod.hooks.attempts import run_attempt
from synod.hooks.bridge import Bridge, is_loop_running
from synod.models import JobSpec
from synod.tasks import Task
from synod.testing.jobs import retry_rules_of

Payload = TypeVar("Payload")
Result = TypeVar("Result")
WaitFor = Callable[[Awaitable[Any]], Any]


@overload
def run_handler(handler: HandlerJob[Result], *, context: Context | None = None) -> Result: ...


@overload
def run_handler(handler: Handler[Payload, Result], payload: Payload, context: Context | None = None) -> Result: ...


def run_handler(handler: Any, payload: Any = None, context: Context | None = None) -> Any:
    """Calls a handler once. Payload and result pass through JSON, and the handler's exceptions reach the caller.

    Takes a job, as in `run_handler(resize.job(7))`, or a handler and its payload. A task's payload is a dict of its
    arguments by name.
    """
    handler, spec = _handler_and_spec(handler, payload)
    data = spec["handler"]["payload"]
    return handler.decode_result(run_encoded(handler, data, _context_for(handler, spec, context)))


@overload
async def run_handler_async(handler: HandlerJob[Result], *, context: Context | None = None) -> Result: ...


@overload
async def run_handler_async(
    handler: Handler[Payload, Result], payload: Payload, context: Context | None = None
) -> Result: ...


async def run_handler_async(handler: Any, payload: Any = None, context: Context | None = None) -> Any:
    """Like `run_handler`, for async tests. An `async def` handler runs in the test's event loop."""
    handler, spec = _handler_and_spec(handler, payload)
    data = spec["handler"]["payload"]
    return handler.decode_result(await run_encoded_async(handler, data, _context_for(handler, spec, context)))


def _handler_and_spec(subject: Any, payload: Any) -> tuple[Any, JobSpec]:
    if not isinstance(subject, HandlerJob):
        job = subject.job_by_name(payload) if isinstance(subject, Task) else subject.job(payload)
        return subject, job.spec
    if payload is not None:
        raise TypeError("a job has its payload already: pass a context as `context=…`")
    return subject.handler, subject.spec


def run_encoded(handler: Handler[Any, Any], payload: bytes, context: Context, wait_for: WaitFor | None = None) -> bytes:
    """Calls a handler with a JSON payload, and returns its result as JSON.

    `wait_for` runs an awaitable that the handler returns to its end, in place of `asyncio.run`.
    """
    started_at = monotonic_seconds()
    value = _invoke(handler, payload, context, wait_for=wait_for)
    if inspect.isawaitable(value):
        if is_loop_running():
            if inspect.iscoroutine(value):
                value.close()
            raise RuntimeError(
                f"{handler.name} is async and so is its caller: use run_handler_async or AsyncTestClient"
            )
        value = asyncio.run(_await_unless_cancelled(value, context, contextvars.copy_context()))
    _warn_of_soft_timeout(handler, started_at)
    return value or b""


async def run_encoded_async(handler: Handler[Any, Any], payload: bytes, context: Context) -> bytes:
    """Like `run_encoded`. A handler that is not async runs in a thread."""
    started_at = monotonic_seconds()
    loop = asyncio.get_running_loop()
    # The awaitable needs the context variables that a plain wrapper has set in its thread.
    variables = contextvars.copy_context()
    if handler.is_async:
        value = _invoke(handler, payload, context)
    else:
        value = await loop.run_in_executor(None, variables.run, _invoke, handler, payload, context, loop)
    if inspect.isawaitable(value):
        value = await _await_unless_cancelled(value, context, variables)
    _warn_of_soft_timeout(handler, started_at)
    return value or b""


def _warn_of_soft_timeout(handler: Handler[Any, Any], started_at: float) -> None:
    """A test isn't interrupted, because a breakpoint or a busy machine would then change what it does."""
    if handler.soft_timeout is not None and monotonic_seconds() - started_at >= handler.soft_timeout.total_seconds():
        warn_once(
            (handler, "soft timeout"),
            f"{handler.name} ran past its soft_timeout, but only a worker raises SoftTimeout: "
            "to test that case, let a mock raise synod.SoftTimeout",
        )


def _context_for(handler: Handler[Any, Any], spec: JobSpec, given: Context | None) -> Context:
    if isinstance(given, Context):
        # A test may use one context for several runs, whose durable calls have the same names.
        given._journal = None
        given._has_handler_ended = False
    if given is not None:
        return given
    rules = retry_rules_of(handler, spec, failures=0)
    return Context(
        job_id="test",
        limit_key=spec.get("limit_key") or None,
        is_last_try=rules.is_last_try,
        retry_rules=rules,
        load_spec=lambda: spec,
    )


def _invoke(
    handler: Handler[Any, Any],
    payload: bytes,
    context: Context,
    loop: asyncio.AbstractEventLoop | None = None,
    wait_for: WaitFor | None = None,
) -> Any:
    is_secret = False
    # A test may pass a stand-in of its own, which need not accept new attributes.
    if isinstance(context, Context):
        is_secret = context._secret_mask is not None
        context.handler = handler.name
        context.payload_text = payload.decode(errors="replace")

    def invoke() -> Any:
        value = handler.invoke(handler.decode_payload(payload, secret=is_secret), context)
        return wait_for(value) if wait_for is not None and inspect.isawaitable(value) else value

    with running_in(context):
        return run_attempt(handler, context, invoke, lambda: Bridge(loop))


async def _await_unless_cancelled(awaitable: Awaitable[Any], context: Context, variables: contextvars.Context) -> Any:
    """Cancelling the context cancels the handler's task, as it does in a worker."""
    variables.run(running_context.set, context)
    task = variables.run(asyncio.ensure_future, awaitable)
    unsubscribe = context.on_cancel(lambda: task.get_loop().call_soon_threadsafe(task.cancel))
    try:
        return await task
    except asyncio.CancelledError:
        if context.cancelled:
            raise Cancelled(context.cancel_reason) from None
        raise
    finally:
        unsubscribe()
