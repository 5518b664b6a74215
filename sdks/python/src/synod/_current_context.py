"""Gives code that has no `context` parameter the context of the attempt in which it runs."""

from contextvars import ContextVar
from typing import cast

from synod._variable_scope import VariableScope
from synod.context import AsyncContext, Context

running_context: ContextVar[Context | None] = ContextVar("synod_context", default=None)


def current_context() -> Context:
    """Returns the context of the running attempt, in a task, a handler or any function that they call.

    A task that is called directly shares its caller's context. If there is none, it gets a stand-in whose `job_id`
    begins with `direct-`. Raises RuntimeError anywhere else.
    """
    context = running_context.get()
    if context is None:
        raise RuntimeError(
            "current_context() works only while a task or a handler runs. "
            "A new thread doesn't inherit the context: pass it as an argument"
        )
    return context


def current_async_context() -> AsyncContext:
    """Returns `current_context()` with the type that it has in an `async def`, where durable calls are awaited."""
    return cast(AsyncContext, current_context())


def running_in(context: Context) -> VariableScope[Context | None]:
    return VariableScope(running_context, context)
