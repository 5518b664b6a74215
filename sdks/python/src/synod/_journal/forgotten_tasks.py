"""Keeps a job from succeeding when its handler has started durable calls in a task, and has forgotten that task."""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, Protocol

from synod._journal.runtimes import current_task
from synod.durable.errors import HandlerEnded


class TaskInspector(Protocol):
    def is_watched(self, task: asyncio.Task[Any]) -> bool:
        """Whether `wait`, `gather` or the like waits for the task. A callback of the application doesn't count."""

    def unread_error(self, task: asyncio.Task[Any]) -> BaseException | None:
        """Returns the error that has ended the task, unless somebody has looked at it."""


class ForgottenTasks:
    """The tasks of one attempt that have made durable calls, and that asyncio was never asked to wait for.

    The loser of a race is not among them, because `asyncio.wait` was waiting for it when the winner ended.
    """

    inspector: TaskInspector | None = None
    """A safeguard sets this. Without it, no task counts as forgotten."""

    def __init__(self) -> None:
        self._last_calls: dict[asyncio.Task[Any], str] = {}
        self._watched: set[asyncio.Task[Any]] = set()
        self._open_calls = 0
        self._may_have_loser = False

    def has_running(self) -> bool:
        """Whether such a task still runs, besides the caller's."""
        return any(not task.done() and task is not current_task() for task in self._last_calls.copy())

    @contextmanager
    def during_call(self, name: str) -> Iterator[None]:
        """Surrounds a durable call of the current task."""
        if (inspector := self.inspector) is None:
            yield
            return
        task = current_task()
        if task is not None and task not in self._watched:
            self._last_calls[task] = name
            if inspector.is_watched(task):
                self._drop(task)
        self._open_calls += 1
        try:
            yield
        finally:
            self._open_calls -= 1
            for other in filter(inspector.is_watched, self._last_calls.copy()):
                self._drop(other)

    def note_outcome(self) -> None:
        """Call it when a handler that has not ended gets an outcome. It may then stop caring about its other calls."""
        self._may_have_loser |= self._open_calls > 0

    def first_error(self) -> BaseException | None:
        """Returns an error that has ended a task, and that nobody has looked at."""
        return next((error for _, error in self._unread_errors() if not isinstance(error, HandlerEnded)), None)

    def first_cut_off(self) -> str | None:
        """Names a call that the handler's return has cut off, unless it may have lost a race."""
        names = (name for name, error in self._unread_errors() if isinstance(error, HandlerEnded))
        return None if self._may_have_loser else next(names, None)

    def _unread_errors(self) -> Iterator[tuple[str, BaseException]]:
        for task, name in self._last_calls.copy().items():
            if self.inspector and (error := self.inspector.unread_error(task)) is not None:
                yield name, error

    def _drop(self, task: asyncio.Task[Any]) -> None:
        self._last_calls.pop(task, None)
        self._watched.add(task)
