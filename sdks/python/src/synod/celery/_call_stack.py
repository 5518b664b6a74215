"""Tells why a message is being published.

A message doesn't say so, and Celery has no signal for a chord's start, or between a task's return and the sending of
the next task. So only the stack can tell. Other packages wrap Celery's sending, so their frames prove nothing.
"""

import inspect
import traceback
from collections.abc import Callable, Mapping
from typing import Any

from celery.canvas import chord
from celery.utils.dispatch import Signal

_APPLICATION_METHODS = ("__call__", "run", "before_start", "on_success", "on_failure", "on_retry", "after_return")


def calls_of(*functions: Callable[..., Any]) -> list[Mapping[str, Any]]:
    """Returns the variables of each call of the functions that is in progress in this thread, the innermost first."""
    codes = {id(getattr(inspect.unwrap(function), "__code__", None)) for function in functions}
    stack = traceback.walk_stack(None)  # noqa: TID251 (the module's docstring has the reason)
    return [frame.f_locals for frame, _line in stack if id(frame.f_code) in codes]


def is_sent_by_application(task: Any) -> bool:
    """Whether the running task's own code or a signal's receiver is sending, as opposed to Celery after the task."""
    return bool(calls_of(Signal.send, *(getattr(task, name) for name in _APPLICATION_METHODS)))


def chords_being_sent() -> dict[str, Any]:
    """Returns the application of each chord whose header is being sent, by the header's group id."""
    return {call["group_id"]: call["app"] for call in calls_of(chord.run) if "group_id" in call}
