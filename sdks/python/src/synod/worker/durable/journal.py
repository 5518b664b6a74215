"""The state that the durable calls of one attempt share. Any thread and any task may use it."""

from __future__ import annotations

import asyncio
import hashlib
import threading
import time
import weakref
from collections.abc import Callable, Coroutine, Sequence
from concurrent.futures import Future
from contextvars import ContextVar
from dataclasses import dataclass, field, replace
from datetime import timedelta
from functools import partial
from typing import Any

from synod._current_context import running_context
from synod._retries import Retry, is_group
from synod._warnings import warn_once
from synod.context import Cancelled, Context, Snoozed, Suspended
from synod.durable.errors import DurableStepError, HandlerEnded
from synod.worker.durable import limits, stored_errors
from synod.worker.durable.entries import METHODS, Answer, Entry, Kind, StepWrite, Store, StoredError, Write
from synod.worker.durable.held_log import HeldLog
from synod.worker.durable.pending_calls import PendingCall, PendingCalls
from synod.worker.durable.replay_order import ReplayOrder
from synod.worker.durable.runtimes import BLOCKING, OnLoop, Runtime, current_task, run_blocking

_NO_ROOM_SNOOZE = timedelta(seconds=5)
# How long a wait in an unknown thread lets steps run before it fails the job. A thread doesn't inherit context
# variables, so nothing shows whether a running step has started the thread. If a step has, and joins that thread, the
# step and the wait would block each other for ever.
_UNKNOWN_CALLER_SECONDS = 30.0
# How long steps may hold up a wait before the attempt's log says so.
_HELD_UP_SECONDS = 30.0
# How long a wait in another thread than the handler's lets parallel threads start their steps.
_SIBLING_THREADS_SECONDS = 0.02
# How often a call asks again while it is unknown whether the job has moved to another worker.
_OWNERSHIP_POLL_SECONDS = 0.05


@dataclass(eq=False)
class RunningStep:
    """A step from its preparation until its caller has the stored result, or its error is held."""

    name: str
    loop: asyncio.AbstractEventLoop | None
    started_at: float = field(default_factory=time.monotonic)
    has_nested_call: bool = False

    @property
    def duration_ms(self) -> int:
        return round((time.monotonic() - self.started_at) * 1000)


@dataclass(frozen=True)
class Thrown:
    """An operation returns this to raise an error in the handler. A coroutine would replace a `StopIteration`."""

    error: BaseException


Operation = Callable[["Journal", Runtime], Coroutine[Any, Any, Any]]

current_step: ContextVar[RunningStep | None] = ContextVar("synod_step", default=None)


class Journal:
    # Safeguards may set these two attributes.
    search_class: stored_errors.SearchClass | None = None
    describe_held_up_wait: Callable[[str, Sequence[str], float], str] | None = None
    """Gets the names of the wait and of the running steps, and the seconds. Returns a line for the attempt's log."""

    def __init__(self, context: Context, store: Store) -> None:
        self.store = store
        self.misuse: DurableStepError | None = None
        self.suspended_on: str | None = None
        # Most attempts make no durable call, and a cycle would keep their payloads until the next garbage collection.
        self._weak_context = weakref.ref(context)
        self._context_in_use: Context | None = None
        self._stored = {entry.name: entry for entry in store.entries}
        self._has_stored_errors = any(entry.state == "failed" for entry in store.entries)
        self._entry_count = len(self._stored)
        self._replayed_count = 0
        self.held_log = HeldLog(context.write_log) if self._stored else None
        self._lock = threading.RLock()
        self._names: set[str] = set()
        self._running: set[RunningStep] = set()
        self._step_ended: Future[None] | None = None
        self._wait_name: str | None = None
        self._held_up_wait: str | None = None
        """The last wait that the log has reported as held up."""
        self._held_errors: list[StepWrite] = []
        """The errors of steps, until it is known whether the handler goes on after them."""
        self._error_writes: list[Future[Answer]] = []
        self._replayed_errors: list[tuple[str, BaseException]] = []
        self._replay_orders: dict[asyncio.AbstractEventLoop, ReplayOrder] = {}
        self.last_result_name = ""
        """The step or wait whose result the handler got last."""
        self._unawaited = PendingCalls()
        self.blocked_task: asyncio.Task[Any] | None = None
        """The task of a test that runs a `def` handler in its own thread."""
        self._has_ended = context._has_handler_ended

    @property
    def _context(self) -> Context:
        context = self._weak_context()
        assert context is not None, "a journal is used only while its context is"
        return context

    def perform(self, name: str, operation: Operation, *, is_wait: bool) -> Any:
        """Runs a durable call. A caller that is a coroutine gets an awaitable, and any other caller is blocked."""
        self._context_in_use = self._context
        task = current_task()
        if task is None or task is self.blocked_task:
            return self._unwrap(run_blocking(operation(self, BLOCKING)))
        call = PendingCall(partial(self._perform_async, operation), partial(self._fail_unawaited, name))
        self._unawaited.add(name, call, is_wait=is_wait)
        return call

    def claim(self, name: str, kind: Kind) -> Entry | None:
        """Checks a durable call, and returns its entry if an earlier attempt has recorded one."""
        with self._lock:
            self.raise_if_left()
            if problem := self.store.refusal() or limits.name_problem(name, kind):
                raise self.fail(problem)
            if (outer := self._enclosing_step()) is not None:
                outer.has_nested_call = True
                raise self.fail(f"{name!r} is nested inside the step {outer.name!r}: call it from the handler itself")
            if name in self._names:
                raise self.fail(
                    f"the name {name!r} is used twice: give each call its own name, in a loop with an index"
                )
            self._names.add(name)
            entry = self._stored.get(name)
            if entry is None:
                self._count_new_entry(name)
            elif entry.kind != kind:
                raise self.fail(
                    f"{name!r} was recorded by {METHODS.get(entry.kind, entry.kind)}(), but the handler now calls "
                    f"{METHODS[kind]}(): give the new call another name"
                )
            else:
                self._count_replay()
            return entry

    async def replay_turn(self, name: str, runtime: Runtime) -> None:
        """On an event loop, waits for this entry's turn in the replay order. Call it before returning an outcome."""
        if runtime.loop is not None:
            if runtime.loop not in self._replay_orders:
                self._replay_orders[runtime.loop] = ReplayOrder(list(self._stored.values()))
            await self._replay_orders[runtime.loop].turn_of(name)

    async def finish_replays(self, runtime: Runtime) -> None:
        if runtime.loop is not None and (order := self._replay_orders.get(runtime.loop)) is not None:
            await order.until_idle()

    async def prepare(self, runtime: Runtime) -> None:
        """Stores the errors that the handler has caught, and waits until the attempt certainly still owns its job.

        Call it before a new step or wait starts. Every error that is held by then counts as caught. That includes an
        error that is still on its way out of a thread pool, because nothing tells it from one that was handled.
        """
        await self.finish_replays(runtime)
        if self._has_stored_errors:
            # A replayed error of a sibling may be about to cancel this task, as it did the first time.
            await runtime.let_other_tasks_run()
            await self.finish_replays(runtime)
        while True:
            caught = list(self._held_errors)
            if caught:
                # An error that is on its way out of a `gather` or a task group ends the handler first.
                await runtime.let_other_tasks_run()
            with self._lock:
                self.raise_if_left()
                if (name := self._unawaited.first_dropped()) is not None:
                    raise self._fail_unawaited(name)
                for held in caught:
                    if held in self._held_errors:
                        self._held_errors.remove(held)
                        _warn_unless_restorable(held, self.search_class)
                        self._error_writes.append(self.write(held._replace(is_caught=True)))
                pending = self._error_writes = [write for write in self._error_writes if not write.done()]
            if pending:
                await runtime.wait(pending[0])
            elif self.store.confirm_ownership():
                break
            else:
                await runtime.sleep(_OWNERSHIP_POLL_SECONDS)
        self.raise_if_left()
        if self.held_log is not None:
            self.held_log.release()

    async def refuse_skipped_wait(self, runtime: Runtime) -> None:
        """Fails the job if the current task has created a wait without awaiting it.

        Call it before a new step, because the step may depend on that wait.
        """
        if self._unawaited.first_own_wait() is not None:
            # The handler may have given the wait to a task that has not started yet.
            await runtime.let_other_tasks_run()
            if (name := self._unawaited.first_own_wait()) is not None:
                raise self._fail_unawaited(name)

    def start_step(self, name: str, runtime: Runtime) -> RunningStep:
        with self._lock:
            self.raise_if_left()
            step = RunningStep(name, runtime.loop)
            self._running.add(step)
            return step

    def end_step(self, step: RunningStep) -> None:
        with self._lock:
            self._running.discard(step)
            ended, self._step_ended = self._step_ended, None
        if ended is not None:
            ended.set_result(None)

    def hold_error(self, step: RunningStep, error: BaseException) -> None:
        """Keeps a step's error until it is known whether the handler goes on.

        An error after a request to stop is probably due to that request, so it is not kept.
        """
        if self._context._cancel_reason is not None or step.has_nested_call:
            return
        if isinstance(error, asyncio.CancelledError):
            stored = stored_errors.store_cancellation(step.duration_ms)
        else:
            stored = stored_errors.store(error, self.last_result_name)
        with self._lock:
            self._held_errors.append(StepWrite(step.name, step.duration_ms, error=stored))

    def restore_error(self, name: str, stored: StoredError) -> Thrown:
        try:
            error = stored_errors.restore(stored, partial(self._refuse_missing_attribute, name), self.search_class)
        except stored_errors.NotRestorable as problem:
            raise self.fail(
                f"the step {name!r} raised {stored.type} in an earlier attempt, and the handler must get that error "
                f"again, but {problem}. Otherwise, {self.retry_advice(name)}"
            ) from None
        self._replayed_errors.append((name, error))
        return Thrown(error)

    def start_wait(self, name: str) -> None:
        with self._lock:
            if self._wait_name is not None:
                raise self.fail(
                    f"{name!r} and {self._wait_name!r} wait at the same time, but a job has one wait at a time: "
                    "use call_all for several jobs, and the option timeout to limit the wait for a signal"
                )
            self._wait_name = name

    def end_wait(self) -> None:
        self._wait_name = None

    async def settle_before_wait(self, name: str, runtime: Runtime) -> None:
        """Returns when no parallel branch runs a step or is about to start one, and the caught errors are stored."""
        while True:
            # Parallel branches start their steps first, and a second wait among them is noticed however fast the
            # store is.
            await self._let_siblings_run(runtime)
            await self.finish_replays(runtime)
            if not self._has_running_steps():
                await self.prepare(runtime)
                if not self._has_running_steps():
                    return
            await self._settle_for_wait(name, runtime)

    def write(self, write: Write) -> Future[Answer]:
        """Returns a future that completes when the answer has taken effect on the attempt."""
        applied: Future[Answer] = Future()

        def apply(answer: Future[Answer]) -> None:
            self._apply(write.name, answer.result())
            applied.set_result(answer.result())

        self.store.write(write).add_done_callback(apply)
        return applied

    async def accepted(self, write: Future[Answer], runtime: Runtime) -> Answer:
        """Waits for the answer to a write, and leaves the handler unless it may go on."""
        await runtime.wait(write)
        if write.result().outcome != "accepted":
            self.raise_if_left()
        return write.result()

    def suspend(self, name: str) -> None:
        """Suspends the job, unless the attempt is already ending in another way."""
        with self._lock, self._context._lock:
            if self._exit() is None:
                self.suspended_on = str.__str__(name)
                self._context._snoozed_for = timedelta(0)

    def fail(self, message: str) -> DurableStepError:
        """Makes the job fail for good. Returns the exception to raise, which is that of the attempt's first misuse."""
        with self._lock:
            if self.misuse is None:
                self.misuse = DurableStepError(message)
                # Whatever was being handled is not the cause, and may quote a secret.
                self.misuse.__suppress_context__ = True
            return self.misuse

    def raise_if_left(self) -> None:
        """Raises the exception that ends the attempt, if there is one."""
        if (error := self._exit()) is not None:
            raise error

    def key_of(self, name: str) -> str:
        return hashlib.sha256("\n".join([self.store.scope, name]).encode()).hexdigest()[:32]

    def retry_advice(self, name: str) -> str:
        # Most processes never need this module.
        from shlex import quote

        return f"`synod job retry {self._context.job_id} --from {quote(name)}` runs the step again"

    def note_on(self, failure: BaseException) -> str | None:
        """Explains an attempt's failure that is due to a replayed error, which no plain retry can change."""
        causes = [failure] if self._replayed_errors else []
        for cause in causes:
            for name, error in self._replayed_errors:
                if error is cause:
                    return f"the error of step {name!r} is replayed from the journal: {self.retry_advice(name)}"
            related = [
                cause.__cause__,
                cause.__context__,
                *(getattr(cause, "exceptions", ()) if is_group(cause) else ()),
            ]
            causes += [it for it in related if it is not None and not any(it is seen for seen in causes)]
        return None

    async def end(self, runtime: Runtime, error: BaseException | None) -> None:
        """Call it when the handler has returned or raised `error`."""
        with self._lock:
            has_succeeded = error is None and self._exit() is None
            caught = list(self._held_errors) if has_succeeded else []
            self._has_ended = True
        try:
            if self._running:
                await self._settle(runtime)
        finally:
            if self.held_log is not None:
                self.held_log.release()
            held_errors, self._held_errors = self._held_errors, []
            for held in held_errors:
                # These writes only inform people, so their answers don't matter.
                self.store.write(held._replace(is_caught=held in caught))
        if has_succeeded and (name := self._unawaited.first()) is not None:
            self._fail_unawaited(name)
        if self.misuse is not None:
            raise self.misuse
        if self.suspended_on is not None and (error is None or isinstance(error, Exception)):
            if error is not None:
                self._context.log(f"The handler raised {type(error).__name__}, but the job had been suspended before.")
            raise Suspended(self.suspended_on)

    async def _perform_async(self, operation: Operation) -> Any:
        runtime = OnLoop(asyncio.get_running_loop())
        try:
            outcome = await operation(self, runtime)
        except (Snoozed, Retry, DurableStepError):
            # A task group would cancel the running steps as soon as it got this exception.
            if self._enclosing_step() is None:
                await self._settle(runtime, self._patience_of_caller(runtime))
            raise
        return self._unwrap(outcome)

    def _unwrap(self, outcome: Any) -> Any:
        if isinstance(outcome, Thrown):
            # The error may make the handler skip calls that it has prepared.
            self._unawaited.clear()
            raise outcome.error
        return outcome

    def _exit(self) -> BaseException | None:
        context = self._context
        if self.misuse is not None:
            return self.misuse
        if self.suspended_on is not None:
            return Suspended(self.suspended_on)
        if context.snoozed_for is not None:
            return Snoozed(context.snoozed_for)
        if context.retry_request is not None:
            return context.retry_request
        # Reading `cancel_reason` would tell the worker that the handler watches for its timeout itself.
        if context._cancel_reason is not None:
            return Cancelled(context._cancel_reason)
        return HandlerEnded("a durable call was made after the handler had ended") if self._has_ended else None

    def _apply(self, name: str, answer: Answer) -> None:
        context = self._context
        if answer.tries is not None and context.retry_rules is not None:
            failures, tries_left = answer.tries
            tries = context.retry_rules.job._replace(failures=failures, tries_left=tries_left)
            context.retry_rules = replace(context.retry_rules, job=tries)
            context.failures = failures
            context.is_last_try = context.retry_rules.is_last_try
        match answer.outcome:
            case "stale":
                context.request_cancel("outdated")
            case "refused":
                self.fail(f"{name!r} was refused: {answer.message}")
            case "interrupted":
                self.suspend(name)
            case "no_room":
                context.log(f"{name!r} is tried again in {_NO_ROOM_SNOOZE.seconds} s: {answer.message}")
                with self._lock, context._lock:
                    if self._exit() is None:
                        context._snoozed_for = _NO_ROOM_SNOOZE

    def _count_new_entry(self, name: str) -> None:
        self._entry_count += 1
        if self._entry_count > limits.MAX_ENTRIES:
            raise self.fail(
                f"{name!r} would pass the limit of {limits.MAX_ENTRIES} entries in a journal: "
                "do more in each step, or go on in a new job"
            )

    def _count_replay(self) -> None:
        assert self.held_log is not None, "a journal with entries holds the log"
        self.held_log.drop()
        self._replayed_count += 1
        if self._replayed_count == len(self._stored):
            self.held_log.release()

    def _enclosing_step(self) -> RunningStep | None:
        step = current_step.get()
        return step if step in self._running else None

    def _fail_unawaited(self, name: str) -> DurableStepError:
        return self.fail(f"{name!r} was never awaited: in an `async def`, put `await` before each durable call")

    def _refuse_missing_attribute(self, name: str, attribute: str) -> None:
        """Fails the job when the handler reads an attribute that a replayed error lacks.

        Without the attribute, the handler might take another branch than in its first run.
        """
        if not self._has_ended:
            raise self.fail(
                f"the handler reads `{attribute}` of the replayed error of step {name!r}, but a journal keeps only "
                "small JSON values that don't look like credentials: read it inside the step, and return or raise "
                "what the handler needs"
            )

    async def _let_siblings_run(self, runtime: Runtime) -> None:
        await runtime.let_other_tasks_run()
        if runtime.loop is None and threading.get_ident() != self._context._handler_thread_id:
            time.sleep(_SIBLING_THREADS_SECONDS)

    def _patience_of_caller(self, runtime: Runtime) -> float | None:
        if runtime.loop is None:
            is_known = threading.get_ident() == self._context._handler_thread_id
        else:
            is_known = running_context.get() is self._context
        return None if is_known else _UNKNOWN_CALLER_SECONDS

    def _has_running_steps(self) -> bool:
        with self._lock:
            # A step on an event loop that the handler has stopped will never end.
            return any(step.loop is None or step.loop.is_running() for step in self._running)

    async def _settle_for_wait(self, name: str, runtime: Runtime) -> None:
        """A step that awaits the wait never ends, but looks like a slow step. So a known caller is only warned."""
        if (patience := self._patience_of_caller(runtime)) is not None:
            if not await self._settle(runtime, patience):
                raise self.fail(
                    f"{name!r} was called in another thread, and steps still ran {patience:g} s later, "
                    "so it may be nested inside one of them: call it from the handler itself"
                )
        elif not await self._settle(runtime, _HELD_UP_SECONDS):
            self._warn_of_held_up_wait(name)
            await self._settle(runtime)

    def _warn_of_held_up_wait(self, name: str) -> None:
        with self._lock:
            steps = sorted(step.name for step in self._running)
        if steps and self._held_up_wait != name and self.describe_held_up_wait is not None:
            self._held_up_wait = name
            self._context.log(self.describe_held_up_wait(name, steps, _HELD_UP_SECONDS))

    async def _settle(self, runtime: Runtime, timeout_seconds: float | None = None) -> bool:
        """Waits until no step runs. Returns False if the timeout has passed first."""
        deadline = None if timeout_seconds is None else time.monotonic() + timeout_seconds
        while True:
            with self._lock:
                if not self._has_running_steps():
                    return True
                ended = self._step_ended = self._step_ended or Future()
            if deadline is not None and time.monotonic() >= deadline:
                return False
            await runtime.wait(ended, None if deadline is None else deadline - time.monotonic())


def _warn_unless_restorable(write: StepWrite, search_class: stored_errors.SearchClass | None) -> None:
    assert write.error is not None, "only errors are held"
    if stored_errors.cancelled_after_ms(write.error) is not None:
        return
    try:
        stored_errors.restore(write.error, search_class=search_class)
    except stored_errors.NotRestorable as problem:
        message = f"the job fails if it has to replay the {write.error.type} of step {write.name!r}, because {problem}"
        warn_once((write.error.type, "not restorable"), message)
