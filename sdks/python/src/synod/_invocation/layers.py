"""Looks at a function through its partials, bound objects and the decorators that use `functools.wraps`."""

from __future__ import annotations

import functools
import inspect
from collections.abc import Callable
from typing import Any

_MAX_LAYERS = 100


def layers_of(function: Callable[..., Any]) -> list[Any]:
    """Returns the functions that a call passes through, outermost first, without partials and bound objects."""
    layers: list[Any] = []
    layer: Any = function
    while layer is not None and len(layers) < _MAX_LAYERS:
        if isinstance(layer, functools.partial):
            layer = layer.func
        else:
            layers.append(_function_of(layer))
            layer = getattr(layer, "__wrapped__", None) or getattr(layers[-1], "__wrapped__", None)
    return layers


def is_async(function: Callable[..., Any]) -> bool:
    """Whether the outermost function is an `async def`. Only such a function is called on an event loop."""
    return inspect.iscoroutinefunction(layers_of(function)[0])


def has_async_layer(function: Callable[..., Any]) -> bool:
    """Whether a function is an `async def`, or declares that it wraps one."""
    return any(map(inspect.iscoroutinefunction, layers_of(function)))


def _function_of(layer: Any) -> Any:
    return layer if inspect.isroutine(layer) or inspect.iscoroutinefunction(layer) else type(layer).__call__
