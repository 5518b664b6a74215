"""Waits between two tries of a step, in place or by suspending the job."""

from __future__ import annotations

from synod._clock import monotonic_seconds
from synod._journal import limits
from synod._journal.journal import Journal
from synod._journal.running_steps import RunningStep
from synod._journal.runtimes import Runtime
from synod._journal.wait_gate import let_siblings_run

# How often a step in its back-off checks whether the attempt is ending, or the other steps have ended.
_POLL_SECONDS = 0.05


async def back_off(running: RunningStep, journal: Journal, runtime: Runtime) -> None:
    """Returns when the next try may start. Leaves the handler if no step has anything to do for a while."""
    assert running.next_try_at is not None, "only a step that has failed backs off"
    while (remaining := running.next_try_at - monotonic_seconds()) > 0:
        if _step_to_suspend_on(journal) is not None:
            await let_siblings_run(journal, runtime)
            await journal.prepare(runtime)
            if (name := _step_to_suspend_on(journal)) is not None:
                journal.suspend(name)
        journal.raise_if_left()
        await runtime.sleep(min(remaining, _POLL_SECONDS))
    running.next_try_at = None
    await journal.confirm_ownership(runtime, journal.raise_if_left)


def _step_to_suspend_on(journal: Journal) -> str | None:
    """Names the step that is due first, if all running steps are in a long back-off."""
    now = monotonic_seconds()
    due_at, name = min((step.next_try_at or now, step.name) for step in journal.steps.active())
    return name if due_at - now > limits.MAX_BACK_OFF_IN_PLACE_MS / 1000 else None
