"""Notices the durable calls that an `async def` makes without awaiting them."""

from __future__ import annotations

import asyncio
import itertools
import weakref
from collections.abc import Callable, Coroutine, Generator
from functools import cached_property
from types import CoroutineType
from typing import Any, NamedTuple

from synod._journal.runtimes import current_task


class _Unawaited(NamedTuple):
    name: str
    is_wait: bool
    creator: asyncio.Task[Any] | None
    call: weakref.ref[PendingCall]


class PendingCalls:
    """The calls of one attempt that have been made, but not awaited yet."""

    def __init__(self) -> None:
        self._calls: dict[int, _Unawaited] = {}
        self._numbers = itertools.count()

    def add(self, name: str, call: PendingCall, *, is_wait: bool) -> None:
        number = next(self._numbers)
        self._calls[number] = _Unawaited(name, is_wait, current_task(), weakref.ref(call))
        call.on_use = lambda: self._calls.pop(number, None)

    def clear(self) -> None:
        self._calls.clear()

    def first(self) -> str | None:
        return next((it.name for it in self._calls.copy().values()), None)

    def first_dropped(self) -> str | None:
        """Names a call that can no longer be awaited, because nothing refers to it."""
        return next((it.name for it in self._calls.copy().values() if it.call() is None), None)

    def has_wait(self) -> bool:
        return bool(self._calls) and any(it.is_wait for it in self._calls.copy().values())

    def first_own_wait(self) -> str | None:
        """Names a wait that the current task has made. A step of that task must not overtake it."""
        task = current_task()
        return next((it.name for it in self._calls.copy().values() if it.is_wait and it.creator is task), None)


class PendingCall(Coroutine[Any, Any, Any]):
    """What a durable call returns to a coroutine. Unlike a native coroutine, it reports when it is first used.

    `throw` and `close` count as uses too, so a task that is cancelled before it starts is not taken for a missing
    `await`.
    """

    def __init__(self, create: Callable[[], Coroutine[Any, Any, Any]], misuse: Callable[[], BaseException]) -> None:
        self.on_use: Callable[[], object] | None = None
        self._create = create
        self._misuse = misuse

    def __repr__(self) -> str:
        return "<a durable call, which must be awaited>"

    def __bool__(self) -> bool:
        """Fails the job, because `if context.wait_for_signal(…)` without `await` would always be true."""
        raise self._misuse()

    @property  # type: ignore[misc]
    def __class__(self) -> type[Any]:
        """Makes `inspect.iscoroutine` true. Older versions of anyio refuse to start a task with anything else."""
        return CoroutineType

    def __getattr__(self, name: str) -> Any:
        """asyncio and anyio inspect the coroutine of a task."""
        if name.startswith("cr_") or name in ("__name__", "__qualname__"):
            return getattr(self._coroutine, name)
        raise AttributeError(f"{self!r} has no attribute {name!r}")

    def __await__(self) -> Generator[Any, None, Any]:
        return self._used().__await__()

    def send(self, value: Any) -> Any:
        return self._used().send(value)

    def throw(self, *error: Any) -> Any:
        return self._used().throw(*error)

    def close(self) -> None:
        self._used().close()

    @cached_property
    def _coroutine(self) -> Coroutine[Any, Any, Any]:
        return self._create()

    def _used(self) -> Coroutine[Any, Any, Any]:
        if self.on_use is not None:
            self.on_use()
            self.on_use = None
        return self._coroutine
