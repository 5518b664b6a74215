"""Decides when a wait asks the cluster or suspends its job, and tells the user when steps delay that for long."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING

from synod._current_context import running_context
from synod._journal.open_wait import OpenWait
from synod._journal.running_steps import RunningStep
from synod._journal.runtimes import Runtime
from synod.context import Context

if TYPE_CHECKING:
    from synod._journal.journal import Journal

# How long a wait in an unknown thread lets steps run before it fails the job. A thread doesn't inherit context
# variables, so nothing shows whether a running step has started the thread. If a step has, and joins that thread, the
# step and the wait would block each other for ever.
_UNKNOWN_CALLER_SECONDS = 30.0
# How long steps may hold up a wait before the attempt's log says so.
_HELD_UP_SECONDS = 30.0
# How long a wait in another thread than the handler's lets parallel threads start their steps.
_SIBLING_THREADS_SECONDS = 0.02


class WaitGate:
    """Serves one wait."""

    def __init__(self, wait: OpenWait, journal: Journal, runtime: Runtime) -> None:
        self._wait = wait
        self._name = wait.name
        self._journal = journal
        self._runtime = runtime
        self._is_reported = False

    async def until_due(self) -> None:
        """Returns when the wait's write must be sent, or when no parallel branch runs a step or is about to start one.

        Before the first write, and before a suspension, the caught errors are stored.
        """
        journal, wait, steps = self._journal, self._wait, self._journal.steps
        while True:
            # Parallel branches start their steps first, and a second wait among them is noticed however fast the
            # store is.
            await let_siblings_run(journal, self._runtime)
            if steps.has_outcome_under_way():
                # That outcome may end the handler, which must then leave its messages in the mailbox.
                await steps.until(lambda: not steps.has_outcome_under_way(), self._runtime)
            elif wait.has_begun and wait.held_count:
                journal.raise_if_ended()
                return
            elif self._may_go_on():
                await journal.prepare(self._runtime)
                if self._may_go_on() and not steps.has_outcome_under_way():
                    return
            else:
                await self._await_steps(steps.active)

    async def until_turn(self) -> None:
        """Returns when the handler has reacted to the outcomes before the wait, and a step has ended or none runs.

        Otherwise the handler might undo a step that is still at work.
        """
        steps = self._journal.steps
        while True:
            await let_siblings_run(self._journal, self._runtime)
            if steps.has_outcome_under_way():
                await steps.until(lambda: not steps.has_outcome_under_way(), self._runtime)
            elif self._wait.held_count or not steps.has_step_at_work():
                self._journal.raise_if_ended()
                return
            else:
                await self._await_steps(steps.has_step_at_work)

    def _may_go_on(self) -> bool:
        return not self._journal.steps.active() or (self._journal.can_race and not self._wait.has_begun)

    async def _await_steps(self, is_running: Callable[[], object]) -> None:
        """A step that awaits the wait never ends, but looks like a slow step. So a known caller is only warned."""
        steps = self._journal.steps
        until_step_ends = partial(steps.until, lambda: self._wait.held_count > 0 or not is_running(), self._runtime)
        if (patience := patience_of_caller(self._journal.context, self._runtime)) is not None:
            if not await until_step_ends(patience):
                raise self._journal.fail(
                    f"{self._name!r} was called in another thread, and steps still ran {patience:g} s later, "
                    "so it may be nested inside one of them: call it from the handler itself"
                )
        elif not await until_step_ends(_HELD_UP_SECONDS):
            self._report_long_delay()
            await until_step_ends()

    def _report_long_delay(self) -> None:
        describe = self._journal.describe_held_up_wait
        if describe is not None and not self._is_reported and (names := self._step_names()):
            self._is_reported = True
            self._journal.context.log(describe(self._name, names, _HELD_UP_SECONDS))

    def _step_names(self) -> list[str]:
        return sorted(step.name for step in self._journal.steps.active() if not step.is_start)


async def let_wait_begin(step: RunningStep, journal: Journal, runtime: Runtime) -> None:
    """Call it before a step's function. Returns once the cluster has stored the wait of a parallel task, if any.

    The step already counts as running, so it still runs if the handler returns or restarts meanwhile.
    """
    if runtime.loop is None or not journal.can_race:
        return
    await let_siblings_run(journal, runtime)
    if journal.has_held_error and not step.failed_tries:
        # A parallel step has just failed, which may end the handler.
        await journal.prepare(runtime)
    await journal.beginning_waits.settle(runtime)
    await journal.confirm_ownership(runtime, journal.raise_if_stopped)


async def after_open_wait(step: RunningStep, journal: Journal, runtime: Runtime) -> None:
    """Call it when a step's function has ended. Returns once the open wait has had its chance to win."""
    if journal.can_race:
        if journal.open_wait is None and journal.expects_wait:
            # A step that never yields ends before the task of the wait beside it has started.
            await runtime.let_other_tasks_run()
        await journal.finish_replays(runtime)
        if (wait := journal.open_wait) is not None:
            await runtime.wait(wait.hold(step))
            # The handler reacts first to a wait that has won.
            await let_siblings_run(journal, runtime)
    step.has_outcome_under_way = True


async def let_siblings_run(journal: Journal, runtime: Runtime) -> None:
    """Lets parallel branches replay their entries and start their next steps."""
    await runtime.let_other_tasks_run()
    if runtime.loop is None and threading.get_ident() != journal.context._handler_thread_id:
        time.sleep(_SIBLING_THREADS_SECONDS)
    await journal.finish_replays(runtime)


def patience_of_caller(context: Context, runtime: Runtime) -> float | None:
    """How many seconds the caller may wait for running steps, or None if there is no limit."""
    if runtime.loop is None:
        is_known = threading.get_ident() == context._handler_thread_id
    else:
        is_known = running_context.get() is context
    return None if is_known else _UNKNOWN_CALLER_SECONDS
