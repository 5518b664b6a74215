"""Keeps track of the open blocks of `synod.limit_key`.

Blocks in generators can end in any order. So a block that ends removes only itself from the open blocks, and doesn't
restore those that were open at its start.
"""

from __future__ import annotations

import functools
import inspect
from collections.abc import Callable
from contextvars import ContextVar, Token
from dataclasses import dataclass
from typing import Any, TypeVar, cast

from synod._current_context import running_context
from synod.context import Context

Function = TypeVar("Function", bound=Callable[..., Any])


@dataclass(eq=False)
class OpenBlock:
    key: str
    """The empty string means no key."""
    job: Context | None
    """The attempt that has opened the block. A block doesn't reach other jobs that run in the same thread."""
    is_abandoned: bool = False
    """Whether the block has ended in another context, which can't remove it from the context of its start."""


open_blocks: ContextVar[tuple[OpenBlock, ...]] = ContextVar("synod_limit_key", default=())
"""The innermost block comes last."""


class LimitKeyBlock:
    """A context manager and decorator. Threads and tasks can share one, and enter it any number of times."""

    def __init__(self, key: str) -> None:
        self._key = key
        self._tokens: dict[OpenBlock, Token[tuple[OpenBlock, ...]]] = {}

    def __enter__(self) -> None:
        block = OpenBlock(self._key, running_job())
        others = [other for other in open_blocks.get() if not other.is_abandoned]
        self._tokens[block] = open_blocks.set((*others, block))

    def __exit__(self, error_type: type[BaseException] | None, *_: object) -> None:
        blocks = open_blocks.get()
        own = next((block for block in reversed(blocks) if block in self._tokens), None)
        if own and self._remove(own, blocks):
            return
        for block in [own] if own else list(self._tokens):
            block.is_abandoned = True
        # Python closes an unfinished generator in any context, and nobody could catch the error.
        if error_type is not GeneratorExit:
            raise RuntimeError(
                "A synod.limit_key block has ended in another thread or context than it started in, so jobs may have "
                "missed its key. FastAPI runs a `def` with `yield` that way: use `async def`, or a middleware."
            )

    def __call__(self, function: Function) -> Function:
        if not (inspect.isfunction(function) or inspect.ismethod(function)):
            raise TypeError(f"synod.limit_key decorates functions, not {function!r}: put it directly above the `def`")
        if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
            raise TypeError("synod.limit_key can't decorate a generator: use `with` around the calls that send jobs")

        def call(*args: Any, **kwargs: Any) -> Any:
            with LimitKeyBlock(self._key):
                return function(*args, **kwargs)

        async def call_async(*args: Any, **kwargs: Any) -> Any:
            with LimitKeyBlock(self._key):
                return await function(*args, **kwargs)

        return cast(Function, functools.wraps(function)(call_async if inspect.iscoroutinefunction(function) else call))

    def _remove(self, block: OpenBlock, blocks: tuple[OpenBlock, ...]) -> bool:
        """Returns False if the block has started in another context, which only resetting its token can tell."""
        try:
            open_blocks.reset(self._tokens.pop(block))
        except ValueError:
            return False
        open_blocks.set(tuple(other for other in blocks if other is not block))
        return True


def block_key(job: Context | None) -> str | None:
    """Returns the key of the innermost block that `job` has opened, which may be empty, or None without a block."""
    keys = (block.key for block in reversed(open_blocks.get()) if block.job is job and not block.is_abandoned)
    return next(keys, None)


def running_job() -> Context | None:
    """The stand-in for the context of a direct call is no job, and neither is a test's mock."""
    context = running_context.get()
    return context if isinstance(context, Context) and not context._is_direct_call else None
