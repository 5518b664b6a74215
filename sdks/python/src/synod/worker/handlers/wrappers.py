"""Finds out whether a wrapped function has to run on an event loop.

A plain wrapper around an `async def` either returns the coroutine, perhaps as a task, or runs it to its end, as with
`asyncio.run`. The first may need a running loop, and the second fails inside one. Trying both would repeat the
wrapper's side effects, so the names in its code, and in the code that it calls, decide.
"""

from __future__ import annotations

import functools
import inspect
import re
import sys
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import suppress
from types import CodeType, FunctionType, MethodType
from typing import Any

_NAMES_THAT_RUN_A_LOOP = frozenset({"run_until_complete", "run_coroutine_threadsafe", "async_to_sync", "AsyncToSync"})
_NAMES_THAT_LOOK_FOR_A_LOOP = frozenset({"get_running_loop", "is_running"})
_PACKAGES_WHOSE_RUN_STARTS_A_LOOP = frozenset({"asyncio", "anyio", "trio", "uvloop"})
_MAX_SEARCHED_FUNCTIONS = 50
_MAX_ATTRIBUTE_DEPTH = 3
_MAX_LAYERS = 100

#: How asyncio, anyio and asgiref refuse to start a loop inside another.
_NESTED_LOOP_MESSAGE = re.compile(
    "from a running event loop|loop is already running|another loop is running|Already running|use AsyncToSync"
)


def layers_of(function: Callable[..., Any]) -> list[Any]:
    """Returns the functions that a call passes through, outermost first, without partials and bound objects."""
    return [_function_of(layer) for layer in _callables_of(function)]


def runs_on_event_loop(function: Callable[..., Any]) -> bool:
    """Whether a function is an `async def`, or wraps one without running a loop of its own."""
    layers = _callables_of(function)
    for index, layer in enumerate(layers):
        if inspect.iscoroutinefunction(_function_of(layer)):
            return not any(map(_runs_own_loop, layers[:index]))
    return False


async def call_on_event_loop(function: Callable[[], Any]) -> Any:
    """Calls a function for which `runs_on_event_loop` is true, and explains the error if that was wrong."""
    try:
        value = function()
    except RuntimeError as error:
        if not _NESTED_LOOP_MESSAGE.search(str(error)):
            raise
        raise RuntimeError(
            "the handler was taken for async, but its wrapper runs an event loop of its own: "
            "put @synod.handler on a plain `def` that calls the wrapped function"
        ) from error
    return await value if inspect.isawaitable(value) else value


def _callables_of(function: Callable[..., Any]) -> list[Any]:
    layers: list[Any] = []
    layer: Any = function
    while layer is not None and len(layers) < _MAX_LAYERS:
        if isinstance(layer, functools.partial):
            layer = layer.func
        else:
            layers.append(layer)
            layer = getattr(layer, "__wrapped__", None) or getattr(_function_of(layer), "__wrapped__", None)
    return layers


def _function_of(layer: Any) -> Any:
    return layer if inspect.isroutine(layer) or inspect.iscoroutinefunction(layer) else type(layer).__call__


def _runs_own_loop(wrapper: object) -> bool:
    """Searches the wrapper and the plain functions that it may call, nearest first."""
    pending = deque(_plain_functions_of(wrapper, None))
    searched: set[FunctionType] = set()
    while pending and len(searched) < _MAX_SEARCHED_FUNCTIONS:
        function, owner = pending.popleft()
        package = str(function.__module__).partition(".")[0]
        if function.__name__ == "run" and package in _PACKAGES_WHOSE_RUN_STARTS_A_LOOP:
            return True
        if function in searched or package in sys.stdlib_module_names:
            continue
        searched.add(function)
        names = _names_in(function.__code__)
        if names & _NAMES_THAT_LOOK_FOR_A_LOOP and "new_event_loop" not in names:
            # This function starts a loop only if none is running.
            continue
        # anyio defines `run` lazily, where the search for values doesn't find it.
        if names & _NAMES_THAT_RUN_A_LOOP or names >= {"anyio", "run"}:
            return True
        for value, holder in _values_used_by(function, owner, sorted(names)):
            pending.extend(_plain_functions_of(value, holder))
    return False


def _names_in(code: CodeType) -> set[str]:
    """Returns the global and attribute names in a function and in its plain inner functions."""
    inner = (item for item in code.co_consts if type(item) is CodeType and not item.co_flags & inspect.CO_COROUTINE)
    return set(code.co_names).union(*map(_names_in, inner))


def _values_used_by(function: FunctionType, owner: object, names: list[str]) -> Iterator[tuple[object, object]]:
    """Yields each value that the names may refer to, with the object whose attribute it is. No user code runs."""
    # A module that the function imports itself is not among its globals.
    values = [owner, *(function.__globals__.get(name, sys.modules.get(name)) for name in names)]
    for cell in function.__closure__ or ():
        # A cell is empty while its variable is unassigned.
        with suppress(ValueError):
            values.append(cell.cell_contents)
    found: list[tuple[object, object]] = [(value, None) for value in values]
    for _ in range(_MAX_ATTRIBUTE_DEPTH):
        yield from found
        holders = {id(value): value for value, _ in found if value is not None}
        found = [(inspect.getattr_static(holder, name, None), holder) for holder in holders.values() for name in names]
    yield from found


def _plain_functions_of(value: Any, owner: object) -> Iterator[tuple[FunctionType, object]]:
    """Yields the plain functions that a call of `value` enters, each with the object that may be its `self`."""
    # isinstance would evaluate lazy proxies, such as Django's settings.
    kind = type(value)
    if kind is FunctionType:
        if not inspect.iscoroutinefunction(value):
            yield value, owner
    elif kind in (MethodType, staticmethod, classmethod):
        yield from _plain_functions_of(value.__func__, getattr(value, "__self__", owner))
    elif kind is functools.partial:
        for part in (value.func, *value.args):
            yield from _plain_functions_of(part, None)
    elif callable(value) and type(call := inspect.getattr_static(value, "__call__", None)) is FunctionType:
        yield from _plain_functions_of(call, value)
