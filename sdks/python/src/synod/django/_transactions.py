"""Refuses a durable step inside `atomic`, where a rollback would undo work that the journal has recorded as done."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar

from django.db import connections

from synod._journal.steps import step_checks

_depths_of_caller: ContextVar[Mapping[str, int] | None] = ContextVar("depths_of_caller", default=None)
"""While an eager task runs, how many `atomic` blocks its caller has open on each database."""


def guard_all_steps() -> None:
    """Call it only in a worker's process, where every transaction is a task's own."""
    step_checks.append(lambda name: _problem_of_step(name, {}))


@contextmanager
def guard_eager_steps() -> Iterator[None]:
    """Refuses the steps that a worker would refuse. The transactions of the task's caller don't count."""
    if _problem_of_eager_step not in step_checks:
        step_checks.append(_problem_of_eager_step)
    token = _depths_of_caller.set(_depths())
    try:
        yield
    finally:
        _depths_of_caller.reset(token)


def _problem_of_eager_step(name: str) -> str | None:
    allowed = _depths_of_caller.get()
    return None if allowed is None else _problem_of_step(name, allowed)


def _problem_of_step(name: str, allowed: Mapping[str, int]) -> str | None:
    if all(depth <= allowed.get(alias, 0) for alias, depth in _depths().items()):
        return None
    return (
        f"the step {name!r} is called inside transaction.atomic, where a wait or an error would roll back its writes "
        "after it was recorded as done: put transaction.atomic inside the step's function"
    )


def _depths() -> dict[str, int]:
    return {each.alias: len(getattr(each, "atomic_blocks", ())) for each in connections.all(initialized_only=True)}
