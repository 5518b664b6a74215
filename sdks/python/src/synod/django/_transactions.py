"""Refuses a durable step inside `atomic`, where a rollback would undo work that the journal has recorded as done.

Django keeps `atomic` blocks on the connections of a thread, which a step on an event loop can't see. Asking the ORM's
thread would make the step wait for other steps' queries. So a context variable also tracks the blocks: asgiref carries
it between threads, and concurrent tasks and jobs each have their own.
"""

import copy
import functools
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Any, NamedTuple

from django.db import connections
from django.db.transaction import Atomic, get_connection

from synod._journal.steps import step_checks
from synod._variable_scope import VariableScope


class _EnteredBlock(NamedTuple):
    connection: Any
    atomic: Atomic

    @property
    def is_open(self) -> bool:
        return self.atomic in self.connection.atomic_blocks


_entered_blocks: ContextVar[tuple[_EnteredBlock, ...]] = ContextVar("entered_blocks", default=())
"""The `atomic` blocks that the running code or its callers have entered, in any thread. Some may have ended."""

_depths_of_caller: ContextVar[Mapping[str, int] | None] = ContextVar("depths_of_caller", default=None)
"""While an eager task runs, how many `atomic` blocks its caller has open on each database."""


def guard_all_steps() -> None:
    """Call it only in a worker's process, where every transaction is a task's own."""
    _track_entered_blocks()
    step_checks.append(lambda name: _problem_of_step(name, {}))


def forget_entered_blocks() -> None:
    """Call it when an attempt begins, because an earlier attempt may have left a block open in the same context."""
    _entered_blocks.set(())


@contextmanager
def guard_eager_steps() -> Iterator[None]:
    """Refuses the steps that a worker would refuse. The transactions of the task's caller don't count."""
    _track_entered_blocks()
    if _problem_of_eager_step not in step_checks:
        step_checks.append(_problem_of_eager_step)
    with VariableScope(_depths_of_caller, _depths()), VariableScope(_entered_blocks, ()):
        yield


@functools.cache
def _track_entered_blocks() -> None:
    """Django has no signal for the start of an `atomic` block, so this wraps `Atomic.__enter__`."""
    enter = Atomic.__enter__

    def enter_and_track(self: Any) -> None:
        enter(self)
        connection: Any = get_connection(self.using)
        # All calls of a decorated function share one Atomic. A copy tells this call's block from a later one.
        atomic = connection.atomic_blocks[-1] = copy.copy(self)
        still_open = (block for block in _entered_blocks.get() if block.is_open)
        _entered_blocks.set((*still_open, _EnteredBlock(connection, atomic)))

    Atomic.__enter__ = enter_and_track  # type: ignore[method-assign]


def _problem_of_eager_step(name: str) -> str | None:
    allowed = _depths_of_caller.get()
    return None if allowed is None else _problem_of_step(name, allowed)


def _problem_of_step(name: str, allowed: Mapping[str, int]) -> str | None:
    is_open_in_thread = any(depth > allowed.get(alias, 0) for alias, depth in _depths().items())
    is_open_in_context = any(block.is_open for block in _entered_blocks.get())
    if not is_open_in_thread and not is_open_in_context:
        return None
    return (
        f"the step {name!r} is called inside transaction.atomic, where a wait or an error would roll back its writes "
        "after it was recorded as done: put transaction.atomic inside the step's function"
    )


def _depths() -> dict[str, int]:
    return {each.alias: len(getattr(each, "atomic_blocks", ())) for each in connections.all(initialized_only=True)}
