"""Tells the registered listeners how an attempt has ended."""

from __future__ import annotations

import inspect
import logging
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, field
from datetime import timedelta
from functools import cached_property
from typing import Any, Literal

from synod.hooks.registry import Hook, listeners
from synod.serialization import parse_result

Outcome = Literal["succeeded", "failed", "timedOut", "cancelled", "snoozed", "lost"]

_EVENT_NAMES: Mapping[Outcome, tuple[str, ...]] = {
    "succeeded": ("succeeded", "finished"),
    "failed": ("failed", "finished"),
    "timedOut": ("failed", "finished"),
    "cancelled": ("finished",),
    "snoozed": ("finished",),
    "lost": ("lost", "finished"),
}

_logger = logging.getLogger("synod.hooks")


@dataclass(frozen=True, kw_only=True)
class AttemptEvent:
    """How an attempt has ended, as its worker reports it to the cluster."""

    job_id: str
    attempt: int
    handler: str
    queue: str
    labels: Mapping[str, str]
    outcome: Outcome
    duration: timedelta
    is_last_try: bool
    """For a failure, whether no retry follows."""
    error_type: str = ""
    """For a failure, the name of the exception, or `ProcessCrashed`."""
    message: str = ""
    """Why the attempt failed or was lost."""
    payload_text: str = field(default="", repr=False)
    result_text: str = field(default="", repr=False)

    @cached_property
    def payload(self) -> Any:
        """The payload as plain JSON values. For a task, it is a dict of the arguments by name."""
        return parse_result(self.payload_text)

    @cached_property
    def result(self) -> Any:
        """The result of a successful attempt, as plain JSON values."""
        return parse_result(self.result_text)


def observed_outcomes() -> set[str]:
    """The outcomes for which there are listeners."""
    return {outcome for outcome, names in _EVENT_NAMES.items() if any(listeners[name].entries for name in names)}


def notify(event: AttemptEvent, wait_for: Callable[[Awaitable[Any]], object]) -> None:
    for name in _EVENT_NAMES[event.outcome]:
        for listener in listeners[name].hooks():
            call_logging_errors(listener, wait_for, event)


def call_hook(hook: Hook, wait_for: Callable[[Awaitable[Any]], object], *arguments: object) -> None:
    """`wait_for` runs the coroutine of an `async def` to its end."""

    async def call_on_loop() -> None:
        await hook.function(*arguments)

    value = call_on_loop() if hook.is_async else hook.function(*arguments)
    if inspect.isawaitable(value):
        wait_for(value)


def call_logging_errors(hook: Hook, wait_for: Callable[[Awaitable[Any]], object], *arguments: object) -> None:
    try:
        call_hook(hook, wait_for, *arguments)
    except KeyboardInterrupt:
        raise
    except BaseException:
        _logger.exception("The hook %s raised an error.", hook.name)
