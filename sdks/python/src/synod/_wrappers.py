"""Finds out whether a wrapped function has to run on an event loop.

A plain wrapper around an `async def` either returns the coroutine, perhaps as a task, or runs it to its end, as with
`asyncio.run`. The first may need a running loop, and the second fails inside one. Only a call tells them apart for
certain. So the names in the wrapper's code decide where it is called first, and `LoopCaller` corrects a wrong guess.
"""

from __future__ import annotations

import asyncio
import functools
import inspect
import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from types import CodeType, FunctionType
from typing import Any

_NAMES_THAT_RUN_A_LOOP = frozenset({"run", "run_until_complete", "run_coroutine_threadsafe", "async_to_sync"})
_NAMES_THAT_USE_A_RUNNING_LOOP = frozenset(
    {"create_task", "current_task", "ensure_future", "get_running_loop", "is_running"}
)
_HELPER_DEPTH = 2
_MAX_LAYERS = 100

#: How asyncio, anyio and asgiref refuse to start a loop inside another.
_NESTED_LOOP_MESSAGE = re.compile(
    "from a running event loop|loop is already running|another loop is running|Already running|use AsyncToSync"
)


def layers_of(function: Callable[..., Any]) -> list[Any]:
    """Returns the functions that a call passes through, outermost first, without partials and bound objects."""
    layers: list[Any] = []
    layer: Any = function
    for _ in range(_MAX_LAYERS):
        if isinstance(layer, functools.partial):
            layer = layer.func
            continue
        is_function = inspect.isroutine(layer) or inspect.iscoroutinefunction(layer)
        layers.append(layer if is_function else type(layer).__call__)
        if not hasattr(layer, "__wrapped__") and not hasattr(layers[-1], "__wrapped__"):
            break
        layer = getattr(layer, "__wrapped__", None) or layers[-1].__wrapped__
    return layers


def runs_on_event_loop(function: Callable[..., Any]) -> bool:
    """Whether a function is an `async def`, or wraps one without running a loop of its own."""
    for layer in layers_of(function):
        if inspect.iscoroutinefunction(layer):
            return True
        names = set(_names_used_by(layer, _HELPER_DEPTH))
        if names & _NAMES_THAT_RUN_A_LOOP and not names & _NAMES_THAT_USE_A_RUNNING_LOOP:
            return False
    return False


class LoopCaller:
    """Calls a function that seems to be async from the event loop, and moves it to a thread if it proves not to be."""

    def __init__(self) -> None:
        self._needs_thread = False

    async def call(self, function: Callable[[], Any]) -> Any:
        value = await asyncio.to_thread(function) if self._needs_thread else await self._call_here(function)
        return await value if inspect.isawaitable(value) else value

    async def _call_here(self, function: Callable[[], Any]) -> Any:
        try:
            return function()
        except RuntimeError as error:
            if not _NESTED_LOOP_MESSAGE.search(str(error)):
                raise
        # The wrapper could not start its loop, so the `async def` inside it has not run.
        self._needs_thread = True
        return await asyncio.to_thread(function)


def _names_used_by(function: Any, helper_depth: int) -> Iterator[str]:
    """Yields the global and attribute names in a function's own code, and in that of the plain helpers it calls."""
    code: CodeType | None = getattr(function, "__code__", None)
    if code is None or inspect.iscoroutinefunction(function):
        return
    yield from code.co_names
    if helper_depth == 0:
        return
    helpers = [function.__globals__.get(name) for name in code.co_names]
    for cell in function.__closure__ or ():
        # A cell is empty while its variable is unassigned.
        with suppress(ValueError):
            helpers.append(cell.cell_contents)
    for helper in helpers:
        # isinstance would evaluate lazy proxies, such as Django's settings.
        if type(helper) is FunctionType:
            yield helper.__name__
            yield from _names_used_by(helper, helper_depth - 1)
