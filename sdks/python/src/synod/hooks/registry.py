"""The functions that the application has registered in this process, and the decorators that register them."""

from __future__ import annotations

import inspect
from collections.abc import Callable
from dataclasses import dataclass
from types import CodeType, FunctionType
from typing import TYPE_CHECKING, Any, Literal, TypeVar, get_args

from synod._invocation.layers import is_async, layers_of
from synod._warnings import warn_once

if TYPE_CHECKING:
    from synod.context import Context
    from synod.hooks.events import AttemptEvent
    from synod.hooks.submissions import Submission

EventName = Literal["succeeded", "failed", "lost", "finished"]

AttemptMiddleware = TypeVar("AttemptMiddleware", bound="Callable[[Context, Any], object] | Dual")
SubmitMiddleware = TypeVar("SubmitMiddleware", bound="Callable[[Submission, Any], object] | Dual")
ProcessHook = TypeVar("ProcessHook", bound=Callable[[], object])
Listener = TypeVar("Listener", bound="Callable[[AttemptEvent], object]")


@dataclass(frozen=True)
class Dual:
    """One middleware in two forms. The form that matches the handler or the client runs, which saves a thread."""

    blocking: Callable[[Any, Any], object]
    asynchronous: Callable[[Any, Any], object]


@dataclass(frozen=True)
class Hook:
    function: Callable[..., Any]
    is_async: bool

    @property
    def name(self) -> str:
        return str(getattr(self.function, "__qualname__", self.function))

    @property
    def code(self) -> CodeType | None:
        return getattr(layers_of(self.function)[-1], "__code__", None)


@dataclass(frozen=True)
class _Entry:
    registered: object
    for_blocking: Hook
    for_async: Hook


class HookList:
    """A change replaces `entries`, so that other threads can read it without a lock."""

    def __init__(self, decorator: str, *parameters: str) -> None:
        self.entries: tuple[_Entry, ...] = ()
        self._decorator = decorator
        self._parameters = parameters
        _LISTS.append(self)

    def hooks(self, *, around_async: bool = False) -> list[Hook]:
        return [entry.for_async if around_async else entry.for_blocking for entry in self.entries]

    def add(self, function: Any, *, first: bool = False) -> None:
        forms = (function.blocking, function.asynchronous) if isinstance(function, Dual) else (function, function)
        entry = _Entry(function, self._checked(forms[0]), self._checked(forms[1]))
        if any(_is_same(other.registered, function) for other in self.entries):
            name = entry.for_blocking.name
            warn_once((self, name), f"{name} is registered twice with {self._decorator}, and runs only once")
            self.entries = tuple(entry if _is_same(other.registered, function) else other for other in self.entries)
        else:
            self.entries = (entry, *self.entries) if first else (*self.entries, entry)

    def has(self, function: object) -> bool:
        return any(entry.registered == function for entry in self.entries)

    def remove(self, function: object) -> None:
        self.entries = tuple(entry for entry in self.entries if entry.registered != function)

    def _checked(self, function: Any) -> Hook:
        usage = f"{self._decorator} needs a function that takes ({', '.join(self._parameters)})"
        try:
            inspect.signature(function, follow_wrapped=False).bind(*self._parameters)
        except TypeError:
            raise TypeError(f"{usage}, not {function!r}") from None
        except ValueError:
            # Some built-in functions have no signature.
            pass
        outermost = layers_of(function)[0]
        if inspect.isgeneratorfunction(outermost) or inspect.isasyncgenfunction(outermost):
            raise TypeError(f"{usage} and doesn't yield, unlike {function!r}")
        return Hook(function, is_async(function))


def _is_same(first: object, second: object) -> bool:
    """A module that is imported under two names defines each of its functions twice."""
    place = _place_of(first)
    return first == second or (place is not None and place == _place_of(second))


def _place_of(function: object) -> tuple[str, str, int] | None:
    """Returns None for lambdas, inner functions and wrappers, because one place can define many of those."""
    if not isinstance(function, FunctionType) or "<" in function.__qualname__ or hasattr(function, "__wrapped__"):
        return None
    return function.__qualname__, function.__code__.co_filename, function.__code__.co_firstlineno


_LISTS: list[HookList] = []

around_attempts = HookList("@synod.middleware", "context", "next")
around_returned_awaitables: list[Hook] = []
"""A framework's `async def` middleware, which runs around an awaitable that a plain handler has returned."""
around_submissions = HookList("@synod.submit_middleware", "submission", "next")
at_start = HookList("@synod.on_process_start")
at_stop = HookList("@synod.on_process_stop")
listeners = {name: HookList(f'@synod.on_attempt("{name}")', "event") for name in get_args(EventName)}


def middleware(function: AttemptMiddleware, /) -> AttemptMiddleware:
    """Registers a `def` or `async def` that runs around each attempt. The first one registered is the outermost.

    It takes `(context, next)`, and returns what `next()` returns, which an `async def` must await. `next()` decodes the
    payload, runs the handler and checks its result, and raises their errors.
    """
    around_attempts.add(function)
    return function


def add_outermost(function: Callable[[Context, Any], object] | Dual, /) -> None:
    """Registers a framework's middleware in front of the application's, unless it is registered already."""
    if not around_attempts.has(function):
        around_attempts.add(function, first=True)


def submit_middleware(function: SubmitMiddleware, /) -> SubmitMiddleware:
    """Registers a `def` or `async def` that runs around each submission of every client in this process.

    It takes `(submission, next)`, and returns what `next()` returns, which is the list of the jobs' ids.
    """
    around_submissions.add(function)
    return function


def on_process_start(function: ProcessHook, /) -> ProcessHook:
    """Registers a function that each of a worker's processes calls after its imports, and before its first job."""
    at_start.add(function)
    return function


def on_process_stop(function: ProcessHook, /) -> ProcessHook:
    """Registers a function that each of a worker's processes calls before it exits. The last one runs first."""
    at_stop.add(function)
    return function


def on_attempt(*names: EventName) -> Callable[[Listener], Listener]:
    """Registers a function that gets an `AttemptEvent` when an attempt has ended in one of these ways.

    `failed` includes timeouts and crashes. `finished` stands for every outcome, also a snooze or a cancellation.
    """
    if not names or any(name not in listeners for name in names):
        raise ValueError(f'on_attempt takes any of {", ".join(listeners)}, as in @synod.on_attempt("failed")')

    def register(function: Listener) -> Listener:
        for name in ["finished"] if "finished" in names else set(names):
            listeners[name].add(function)
        return function

    return register


def remove_hook(function: object, /) -> None:
    """Unregisters a middleware, a process hook or a listener. Raises ValueError if it is not registered."""
    holders = [hooks for hooks in _LISTS if hooks.has(function)]
    if not holders:
        raise ValueError(f"{function!r} is not registered")
    for hooks in holders:
        hooks.remove(function)
