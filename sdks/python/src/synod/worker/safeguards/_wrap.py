"""Lets a safeguard observe the calls of a function of the standard library."""

import functools
from collections.abc import Callable
from types import BuiltinFunctionType, ModuleType
from typing import Any

Function = Callable[..., Any]


class _BuiltinWrapper(functools.partial[Any]):
    """Like a built-in function, this doesn't become a method as an attribute of a class, and is pickled by name."""

    __name__: str

    def __get__(self, instance: object, owner: type | None = None) -> "_BuiltinWrapper":
        return self

    def __reduce__(self) -> str:
        return self.__name__


def wrap(holder: object, name: str, hook: Function) -> None:
    """Replaces a function with `hook`, which gets the original function as its first argument.

    Call it before the user's modules are imported, because they may keep references to the function.
    """
    original = getattr(holder, name)

    def function(*args: Any, **kwargs: Any) -> Any:
        return hook(original, *args, **kwargs)

    is_builtin = isinstance(original, BuiltinFunctionType | _BuiltinWrapper)
    wrapper: Function = _BuiltinWrapper(hook, original) if is_builtin else function
    functools.update_wrapper(wrapper, original)
    if isinstance(holder, ModuleType):
        # pickle finds a function by its module, as in `pool.map(os.system, commands)`.
        wrapper.__module__ = holder.__name__
    setattr(holder, name, wrapper)
