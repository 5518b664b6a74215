"""Lets a safeguard observe the calls of a function of the standard library."""

import functools
from collections.abc import Callable
from types import ModuleType
from typing import Any

Function = Callable[..., Any]


def wrap(holder: object, name: str, hook: Function) -> None:
    """Replaces a function with `hook`, which gets the original function as its first argument.

    Call it before the user's modules are imported, because they may keep references to the function.
    """
    original = getattr(holder, name)

    @functools.wraps(original)
    def wrapper(*args: Any, **kwargs: Any) -> Any:
        return hook(original, *args, **kwargs)

    if isinstance(holder, ModuleType):
        # pickle finds a function by its module, as in `pool.map(os.system, commands)`.
        wrapper.__module__ = holder.__name__
    setattr(holder, name, wrapper)
