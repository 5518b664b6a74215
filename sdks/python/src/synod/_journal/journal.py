"""The state that the durable calls of one attempt share. Any thread and any task may use it."""

from __future__ import annotations

import asyncio
import hashlib
import threading
import weakref
from collections.abc import Callable, Coroutine, Sequence
from concurrent.futures import Future
from dataclasses import dataclass, replace
from datetime import timedelta
from functools import partial
from typing import Any, NoReturn

from synod._clock import monotonic_seconds
from synod._journal import limits, stored_errors
from synod._journal.clean_up import CleanUp
from synod._journal.entries import (
    METHODS,
    Answer,
    CancelledWrite,
    CaughtWrite,
    Entry,
    Kind,
    PatchWrite,
    PublishWrite,
    StepWrite,
    Store,
    StoredError,
    ValueProblem,
    WithdrawnWrite,
    Write,
    with_winning_calls,
)
from synod._journal.forgotten_tasks import ForgottenTasks
from synod._journal.held_log import HeldLog
from synod._journal.open_wait import BeginningWaits, OpenWait
from synod._journal.patches import Patches
from synod._journal.pending_calls import PendingCall, PendingCalls
from synod._journal.publisher import Publisher
from synod._journal.replay_coverage import ReplayCoverage
from synod._journal.replay_order import ReplayOrder
from synod._journal.running_steps import RunningStep, RunningSteps
from synod._journal.runtimes import BLOCKING, OnLoop, Runtime, current_task, run_blocking
from synod._journal.started_calls import StartedCalls
from synod._journal.wait_gate import patience_of_caller
from synod._retries import Retry, SoftTimeout, is_group
from synod._warnings import warn_once
from synod.context import Cancelled, Context, Restarted, Snoozed, Suspended
from synod.durable.errors import DurableStepError, HandlerEnded, ValueLost

_NO_ROOM_SNOOZE = timedelta(seconds=5)
_OLDER_CODE_SNOOZE = timedelta(seconds=5)
# How often a call asks again while it is unknown whether the job has moved to another worker.
_OWNERSHIP_POLL_SECONDS = 0.05
# The writes that say nothing about the order in which the handler gets outcomes.
_UNORDERED_WRITES = (CancelledWrite, PatchWrite, PublishWrite, WithdrawnWrite)


@dataclass(frozen=True)
class Thrown:
    """An operation returns this to raise an error in the handler. A coroutine would replace a `StopIteration`."""

    error: BaseException


Operation = Callable[["Journal", Runtime], Coroutine[Any, Any, Any]]


@dataclass(frozen=True)
class Operations:
    """The functions behind the durable methods of `Context`. They build on `Journal`, so its creator passes them in."""

    step: Callable[..., Coroutine[Any, Any, Any]]
    sleep: Callable[..., Coroutine[Any, Any, Any]]
    wait_for_signal: Callable[..., Coroutine[Any, Any, Any]]
    receive: Callable[..., Coroutine[Any, Any, Any]]
    call: Callable[..., Coroutine[Any, Any, Any]]
    start: Callable[..., Coroutine[Any, Any, Any]]
    select: Callable[..., Coroutine[Any, Any, Any]]
    cancel_call: Callable[..., Coroutine[Any, Any, Any]]
    patched: Callable[..., Coroutine[Any, Any, Any]]
    publish: Callable[..., None]
    restart: Callable[..., NoReturn]


class Journal:
    # Safeguards may set these two attributes.
    search_class: stored_errors.SearchClass | None = None
    describe_held_up_wait: Callable[[str, Sequence[str], float], str] | None = None
    """Gets the names of the wait and of the running steps, and the seconds. Returns a line for the attempt's log."""

    def __init__(self, context: Context, store: Store, operations: Operations) -> None:
        self.store = store
        self.operations = operations
        self.misuse: DurableStepError | None = None
        self.suspended_on: str | None = None
        self.restart_payload: bytes | None = None
        self.waits_for_value_store: str | None = None
        """The cause, if the attempt ends because the value store is unavailable or full."""
        self.held_by_patch: str | None = None
        """The reason, if the attempt ends because its code is older than a patch that the job has taken."""
        self.opened_at = monotonic_seconds()
        self.steps = RunningSteps()
        self.started_calls = StartedCalls()
        self.clean_up = CleanUp(store)
        # Most attempts make no durable call, and a cycle would keep their payloads until the next garbage collection.
        self._weak_context = weakref.ref(context)
        self._context_in_use: Context | None = None
        self._stored = {entry.name: entry for entry in with_winning_calls(store.entries)}
        self._has_stored_errors = any(entry.state == "failed" for entry in store.entries)
        self._entry_count = sum(entry.kind != "start" for entry in store.entries)
        """Starts don't count, because the number of called jobs has its own limit."""
        self._replayed_count = 0
        self.held_log = HeldLog(context.write_log) if self._stored else None
        self._lock = threading.RLock()
        self.publisher = Publisher(store, self._lock)
        self.patches = Patches(store)
        self._names: set[str] = set()
        self.coverage = ReplayCoverage(store.entries)
        self.open_wait: OpenWait | None = None
        self.beginning_waits = BeginningWaits(self.steps)
        self.unused_wait_names: set[str] = set()
        """The waits that were open beside steps, and whose outcomes the handler has not got."""
        self._held_errors: list[StepWrite] = []
        """The errors of steps, until it is known whether the handler goes on after them."""
        self.soft_timeout_tries: dict[str, Callable[[], StepWrite]] = {}
        """For each step with `retry` that has raised SoftTimeout, a function that fails its try."""
        self._thrown_failures: list[str] = []
        """The failed entries whose errors the handler has got, and that are not marked as caught yet."""
        self._error_writes: list[Future[Answer]] = []
        self._replayed_errors: list[tuple[str, BaseException]] = []
        self._replay_orders: dict[asyncio.AbstractEventLoop, ReplayOrder] = {}
        self.last_result_name = ""
        """The step or wait whose result the handler got last."""
        self._unawaited = PendingCalls()
        self.forgotten = ForgottenTasks()
        self.blocked_task: asyncio.Task[Any] | None = None
        """The task of a test that runs a `def` handler in its own thread."""
        self._has_ended = context._has_handler_ended

    @property
    def context(self) -> Context:
        context = self._weak_context()
        assert context is not None, "a journal is used only while its context is"
        return context

    @property
    def has_entries_ahead(self) -> bool:
        """Whether the journal has recorded entries that the handler has not come to in this attempt."""
        return self._replayed_count < len(self._stored)

    @property
    def _is_off_patched_path(self) -> bool:
        return self.patches.is_off_path(has_entries_ahead=self.has_entries_ahead)

    @property
    def can_race(self) -> bool:
        """Below this version, the journal can't record who has won, so a wait begins only after the running steps."""
        return self.store.version >= 4

    @property
    def has_held_error(self) -> bool:
        return bool(self._held_errors)

    @property
    def expects_wait(self) -> bool:
        """Whether another task may be about to come to a wait."""
        return self.has_entries_ahead or self._unawaited.has_wait()

    def perform(self, name: str, operation: Operation, *, is_wait: bool) -> Any:
        """Runs a durable call. A caller that is a coroutine gets an awaitable, and any other caller is blocked."""
        self._context_in_use = self.context
        task = current_task()
        if task is None or task is self.blocked_task:
            return self._unwrap(run_blocking(operation(self, BLOCKING)))
        call = PendingCall(partial(self._perform_async, name, operation), partial(self._fail_unawaited, name))
        self._unawaited.add(name, call, is_wait=is_wait)
        return call

    def check_call(self, subject: str) -> None:
        """Raises unless the caller may make a durable call now."""
        self.raise_if_left()
        if problem := self.store.refusal():
            raise self.fail(problem)
        if (outer := self.steps.enclosing()) is not None:
            outer.has_nested_call = True
            raise self.fail(f"{subject} is nested inside the step {outer.name!r}: call it from the handler itself")

    def claim(self, name: str, kind: Kind) -> tuple[str, Entry | None]:
        """Checks a durable call. Returns the name of its entry, and the entry if an earlier attempt has recorded it."""
        with self._lock:
            self.check_call(repr(name))
            if self.store.cleans_up:
                given = name
                name = self.clean_up.entry_name(given, kind, self._names)
                if not self.clean_up.is_due:
                    self.clean_up.skipped_name = None
                elif name != given:
                    self.clean_up.skipped_name = str(given)
            if problem := limits.name_problem(name, kind):
                raise self.fail(problem)
            if name in self._names:
                raise self.fail(
                    f"the name {name!r} is used twice: give each call its own name, in a loop with an index"
                )
            self._names.add(name)
            entry = self._stored.get(name)
            if entry is None:
                if kind != "start":
                    self._count_new_entry(name)
            elif entry.kind != kind:
                raise self.fail(
                    f"{name!r} was recorded by {METHODS.get(entry.kind, entry.kind)}(), but the handler now calls "
                    f"{METHODS[kind]}(): give the new call another name"
                )
            else:
                self.coverage.use(entry)
                self._count_replay()
            self.publisher.count_call(is_recorded=entry is not None)
            return name, entry

    async def outcome_of(self, name: str, kind: Kind, entry: Entry | None, runtime: Runtime) -> Entry | None:
        """Returns the entry of a claimed call that is over or cancelled, or None if the call has to run."""
        if entry is not None and entry.state != "waiting":
            await self.replay_turn(entry, runtime)
        elif self.clean_up.is_due:
            entry = (await self.accepted(self.record_cancellation(name, kind), runtime)).entry
            assert entry is not None, "a cancellation is answered with its entry"
        else:
            return None
        if entry.is_cancelled:
            # The calls that were made together with this one must be cancelled too, before the clean-up begins.
            await runtime.let_other_tasks_run()
        return await self.with_stored_results(entry, runtime)

    async def with_stored_results(self, entry: Entry, runtime: Runtime) -> Entry:
        """Fills in the entry's results that are in the value store. Leaves the handler if one can't be had."""
        results = self.store.stored_results
        if results is None or not entry.value_refs:
            return entry
        loading = results.load(entry)
        await runtime.wait(loading)
        loaded = loading.result()
        if isinstance(loaded, ValueProblem):
            self.leave_for(loaded)
        results.release(entry.name)
        return loaded

    def leave_for(self, problem: ValueProblem) -> NoReturn:
        """Fails the job for a value that is lost, or else lets the job wait for the value store."""
        self._record_problem(problem)
        self.raise_if_left()
        raise AssertionError("a problem ends the attempt")

    def _record_problem(self, problem: ValueProblem) -> None:
        with self._lock, self.context._lock:
            if self._exit() is not None:
                return
            if problem.is_final:
                self.misuse = ValueLost(problem.message, problem.kind)
            else:
                self.waits_for_value_store = problem.message
                self.context._snoozed_for = timedelta(0)

    def record_cancellation(self, name: str, kind: Kind) -> Future[Answer]:
        with self._lock:
            self._record_going_on()
            # An interrupted step of this name may have published later values than the held one.
            self.publisher.send_if_new()
            self.publisher.drop()
            write = self.write(CancelledWrite(name, kind))
            self._error_writes.append(write)
            return write

    def decide_patch(self, name: str) -> tuple[bool, Future[Answer] | None]:
        """Returns the first answer that this attempt has for the patch's name, and the write to wait for."""
        patches = self.patches
        with self._lock:
            if name not in patches.answers:
                is_patched = not (self.has_entries_ahead or patches.may_have_unrecorded_step)
                if is_patched and (self._held_errors or self._thrown_failures):
                    # If that failure ends the attempt, the next one runs the failed step again before it asks for the
                    # patch, which a stored answer would forbid.
                    patches.unstored.append(name)
                    patches.answers[name] = (True, None)
                else:
                    patches.answers[name] = (is_patched, self.write(PatchWrite(name, is_patched)))
            return patches.answers[name]

    def publish(self, value: str, on_answer: Callable[[Future[Answer]], None]) -> None:
        with self._lock:
            is_in_step = self.steps.enclosing() is not None
            if self._has_ended and not is_in_step:
                raise HandlerEnded("publish() was called after the handler had ended")
            # A `finally` block that a suspension passes through runs again when the handler really gets there.
            if self.suspended_on is None or is_in_step:
                self.publisher.publish(value, on_answer)

    def throw(self, entry: Entry, error: BaseException) -> Thrown:
        """Gives the handler the error of a failed entry."""
        self.hand_over_failure(entry)
        return Thrown(error)

    def hand_over_failure(self, entry: Entry) -> None:
        """Notes that the handler has learned of a failed entry. Starting anything new then marks it as caught."""
        if not entry.is_caught:
            with self._lock:
                self._thrown_failures.append(entry.name)

    async def replay_turn(self, entry: Entry, runtime: Runtime) -> None:
        """On an event loop, waits for this entry's turn in the replay order."""
        if runtime.loop is not None:
            if runtime.loop not in self._replay_orders:
                self._replay_orders[runtime.loop] = ReplayOrder(list(self._stored.values()))
            results = self.store.stored_results
            load = partial(results.load, entry) if results is not None and entry.value_refs else None
            await self._replay_orders[runtime.loop].turn_of(entry.name, load)

    async def finish_replays(self, runtime: Runtime) -> None:
        if runtime.loop is not None and (order := self._replay_orders.get(runtime.loop)) is not None:
            await order.until_idle()

    async def prepare(self, runtime: Runtime) -> None:
        """Stores the errors that the handler has caught, and waits until the attempt certainly still owns its job.

        Call it before a new step or wait starts. Every error that is held by then counts as caught. That includes an
        error that is still on its way out of a thread pool, because nothing tells it from one that was handled.
        """
        await self.finish_replays(runtime)
        if self.steps.losers:
            # A step that has lost to a wait is stored first, or a later attempt might run it again after its undo.
            await self.steps.until(lambda: self.steps.losers.isdisjoint(self.steps.active()), runtime)
        if self._has_stored_errors or self._is_off_patched_path:
            # A sibling may be about to replay its entries, or an error that cancels this task as it did the first time.
            await runtime.let_other_tasks_run()
            await self.finish_replays(runtime)
            self._snooze_if_off_patched_path()
        while True:
            caught = list(self._held_errors)
            if caught or self._thrown_failures:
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
                self._record_going_on()
                names, self.patches.unstored = self.patches.unstored, []
                self._error_writes += [self.write(PatchWrite(name, is_patched=True)) for name in names]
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

    async def confirm_ownership(self, runtime: Runtime, check: Callable[[], None]) -> None:
        """Like `prepare`, for a step that doesn't show that the handler has gone on after any error.

        `check` raises if the step must not run.
        """
        while not self.store.confirm_ownership():
            check()
            await runtime.sleep(_OWNERSHIP_POLL_SECONDS)
        check()

    async def refuse_skipped_wait(self, runtime: Runtime) -> None:
        """Fails the job if the current task has created a wait without awaiting it.

        Call it before a new step, because the step may depend on that wait.
        """
        if self._unawaited.first_own_wait() is not None:
            # The handler may have given the wait to a task that has not started yet.
            await runtime.let_other_tasks_run()
            if (name := self._unawaited.first_own_wait()) is not None:
                raise self._fail_unawaited(name)

    def start_step(self, step: RunningStep) -> None:
        with self._lock:
            self.raise_if_left()
            self.steps.add(step)

    def stop_requested(self) -> None:
        """Passes a request to stop on to the running steps."""
        for step in self.steps.active():
            if step.is_in_function and self.clean_up.follows(self.context):
                self.cut_off(step)
            if (signal := step.signal) is not None:
                signal.abort()

    def cut_off(self, step: RunningStep) -> None:
        """Records that the job's cancellation has hit a running step. Repeating that changes nothing."""
        self.clean_up.has_cut_off_handler = True
        self.store.write(CancelledWrite(step.name, "step"))

    def hold_error(self, step: RunningStep, error: BaseException) -> None:
        """Keeps a step's error until it is known whether the handler goes on.

        An error after a request to stop is probably due to that request, so it is not kept.
        """
        if self.context._cancel_reason is not None or step.has_nested_call:
            return
        if isinstance(error, asyncio.CancelledError):
            stored = stored_errors.store_cancellation(step.duration_ms)
        else:
            stored = stored_errors.store(error, self.last_result_name)
        # Only another try can end the entry of a step that waits for one.
        tries = step.failed_tries + 1 if step.failed_tries else 0
        with self._lock:
            self._held_errors.append(StepWrite(step.name, step.duration_ms, error=stored, tries=tries))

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

    def start_wait(self, name: str) -> OpenWait:
        with self._lock:
            if self.open_wait is not None:
                raise self.fail(
                    f"{name!r} and {self.open_wait.name!r} wait at the same time, but a job has one wait at a time: "
                    "use select for the first of several things, call_all for several jobs, "
                    "and the option timeout to limit the wait for a signal. Cancel a wait that has lost a race"
                )
            self.open_wait = OpenWait(name, self.steps)
            return self.open_wait

    def end_wait(self, wait: OpenWait) -> None:
        self.open_wait = None
        wait.close()

    def withdraw(self, name: str) -> None:
        """Leaves the signal or the messages of a raced wait for a later one, unless the handler has got them."""
        if name in self.unused_wait_names:
            self.store.write(WithdrawnWrite(name))

    def _withdraw_unused_waits(self) -> None:
        for name in sorted(self.unused_wait_names):
            self.withdraw(name)

    def write(self, write: Write) -> Future[Answer]:
        """Returns a future that completes when the answer has taken effect on the attempt."""
        applied: Future[Answer] = Future()

        def apply(answer: Future[Answer]) -> None:
            self._apply(write.name, answer.result())
            applied.set_result(answer.result())

        if isinstance(write, StepWrite):
            self.patches.may_have_unrecorded_step = False
        if not isinstance(write, CaughtWrite | CancelledWrite | PatchWrite):
            # No replay writes a value that was published before a recorded entry, so it must be stored first.
            self.publisher.send(is_joined=True)
        wait = self.open_wait
        if wait and wait.is_raced and not isinstance(write, _UNORDERED_WRITES):
            write = write._replace(open_wait=wait.name)
        self.store.write(write).add_done_callback(apply)
        return applied

    async def accepted(self, write: Future[Answer], runtime: Runtime) -> Answer:
        """Waits for the answer to a write, and leaves the handler unless it may go on."""
        await runtime.wait(write)
        answer = write.result()
        if answer.entry is not None and answer.entry.is_cancelled and not self.store.cleans_up:
            # The answer has overtaken the request to stop.
            self.context.request_cancel()
            self.raise_if_left()
        if answer.outcome != "accepted":
            self.raise_if_left()
        return answer

    def suspend(self, name: str, *, after_end: bool = False) -> None:
        """Suspends the job, unless the attempt is already ending in another way."""
        with self._lock, self.context._lock:
            if (ending := self._exit()) is None or (after_end and isinstance(ending, HandlerEnded)):
                self.suspended_on = str.__str__(name)
                self.context._snoozed_for = timedelta(0)

    def restart(self, payload: bytes) -> Restarted:
        """Makes the job restart once its running steps have ended. Returns the exception to raise."""
        self._snooze_if_off_patched_path()
        with self._lock, self.context._lock:
            self.raise_if_left()
            if (name := self._unawaited.first()) is not None:
                raise self._fail_unawaited(name)
            self.restart_payload = payload
            self.context._snoozed_for = timedelta(0)
        self._withdraw_unused_waits()
        self.warn_of_unused_entries()
        return Restarted(payload.decode())

    def _snooze_if_off_patched_path(self) -> None:
        """Keeps older code from continuing a job that was patched, which would run both the new and the old code."""
        with self._lock, self.context._lock:
            if not self._is_off_patched_path or self._exit() is not None:
                return
            warning = self.held_by_patch = self.patches.describe_path()
            self.context._snoozed_for = _OLDER_CODE_SNOOZE
        self.context._warn(warning)

    def warn_of_unused_entries(self) -> None:
        with self._lock:
            warning = self.coverage.take_warning()
        if warning is not None and not self.clean_up.has_begun:
            self.context._warn(warning)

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
            if self.clean_up.follows(self.context):
                self.clean_up.has_cut_off_handler = True
            raise error

    def raise_if_ended(self) -> None:
        """Like `raise_if_left`, but a request to stop doesn't count, because running steps are still stored then."""
        if self._has_ended or not isinstance(self._exit(), Cancelled):
            self.raise_if_left()

    def raise_if_stopped(self) -> None:
        """Like `raise_if_left`, but only after a request to stop."""
        if self.context._cancel_reason is not None:
            self.raise_if_left()

    def key_of(self, name: str) -> str:
        return hashlib.sha256("\n".join([self.store.scope, name]).encode()).hexdigest()[:32]

    def retry_advice(self, name: str) -> str:
        # Most processes never need this module.
        from shlex import quote

        return f"`synod job retry {self.context.job_id} --from {quote(name)}` runs the step again"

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
        if error is None or self.clean_up.is_finished_by(error):
            self._snooze_if_off_patched_path()
        with self._lock:
            has_returned_normally = error is None and self._exit() is None
            has_succeeded = has_returned_normally and self.forgotten.first_error() is None
            caught = list(self._held_errors) if has_succeeded else []
            if has_succeeded:
                self._record_going_on()
                self._withdraw_unused_waits()
            self._has_ended = True
        try:
            await self.steps.settle(runtime)
            if has_succeeded and self.forgotten.has_running():
                # A task gets its step's outcome, and then ends or comes to its next call.
                await self.finish_replays(runtime)
                await runtime.let_other_tasks_run()
            if isinstance(error, SoftTimeout):
                await self._fail_soft_timeout_try(runtime)
        finally:
            has_returned = has_succeeded or self.clean_up.is_finished_by(error)
            self._send_last_value(has_returned, error)
            if self.held_log is not None:
                self.held_log.release()
            held_errors, self._held_errors = self._held_errors, []
            for held in held_errors:
                # These writes only inform people, so their answers don't matter.
                if held in caught or not held.tries:
                    self.store.write(held._replace(is_caught=held in caught))
        if has_succeeded and (name := self._unawaited.first()) is not None:
            self._fail_unawaited(name)
        if has_succeeded and (name := self.forgotten.first_cut_off()) is not None:
            self.fail(f"the handler returned before {name!r} was done: await each task, or cancel it")
        if has_returned and (name := self.started_calls.first_unnamed()) is not None:
            self.fail(
                f"the call {name!r} was started, but the handler has returned without waiting for it: "
                "give it to select or cancel_call, or submit a job that should outlive this one in a step"
            )
        if self.clean_up.skipped_name is not None and isinstance(self._exit(), HandlerEnded):
            # The call may itself have been an undo that followed an error, so the clean-up must not count as finished.
            self.fail(
                f"the clean-up has undone nothing after {self.clean_up.skipped_name!r}, whose name is repeated or "
                "invalid: correct the name, and retry the job"
            )
        if self.misuse is not None:
            raise self.misuse
        if self.suspended_on is not None and (error is None or isinstance(error, Exception)):
            if error is not None:
                self.context.log(f"The handler raised {type(error).__name__}, but the job had been suspended before.")
            raise Suspended(self.suspended_on)
        if self.restart_payload is not None and error is None:
            raise Restarted(self.restart_payload.decode())
        if self.clean_up.has_cut_off_handler and error is None:
            raise Cancelled("cancelled")
        if has_returned_normally and (unread := self.forgotten.first_error()) is not None:
            raise unread
        if has_succeeded and self.clean_up.has_begun:
            # A cancelled job has no result, so what the handler has returned needn't fit its annotation.
            raise self.clean_up.begin()
        if has_succeeded:
            self.warn_of_unused_entries()

    def _send_last_value(self, has_succeeded: bool, error: BaseException | None) -> None:
        """An attempt that was interrupted may have stopped in the middle of what an earlier attempt has published."""
        if has_succeeded or self.restart_payload is not None or self._ends_last_retry(error):
            self.publisher.send()
        elif self.has_entries_ahead or self.context._cancel_reason not in (None, "cancelled", "timed_out"):
            self.publisher.send_if_new()
        else:
            self.publisher.send()

    def _ends_last_retry(self, error: BaseException | None) -> bool:
        """Whether earlier tries have failed, and the handler's own error now ends the job."""
        if not isinstance(error, Exception) or not isinstance(self._exit(), HandlerEnded):
            return False
        return bool(self.context.failures) and not self.context.will_retry(error)

    async def _fail_soft_timeout_try(self, runtime: Runtime) -> None:
        """A SoftTimeout that the handler has not handled fails the try that it has hit, instead of the attempt."""
        held = next((it for it in self._held_errors if it.name in self.soft_timeout_tries), None)
        if held is None or not isinstance(self._exit(), HandlerEnded):
            return
        self._held_errors.remove(held)
        await runtime.wait(self.write(self.soft_timeout_tries[held.name]()))
        self.suspend(held.name, after_end=True)
        self.raise_if_left()

    def _record_going_on(self) -> None:
        names, self._thrown_failures = self._thrown_failures, []
        self._error_writes += [self.write(CaughtWrite(name)) for name in names]

    async def _perform_async(self, name: str, operation: Operation) -> Any:
        runtime = OnLoop(asyncio.get_running_loop())
        try:
            with self.forgotten.during_call(name):
                outcome = await operation(self, runtime)
        except (Snoozed, Retry, DurableStepError):
            # A task group would cancel the running steps as soon as it got this exception.
            if self.steps.enclosing() is None:
                await self.steps.settle(runtime, patience_of_caller(self.context, runtime))
            raise
        except asyncio.CancelledError:
            if self.clean_up.follows(self.context):
                self.clean_up.has_cut_off_handler = True
            raise
        if not self._has_ended:
            self.forgotten.note_outcome()
        return self._unwrap(outcome)

    def _unwrap(self, outcome: Any) -> Any:
        if isinstance(outcome, Thrown):
            # The error may make the handler skip calls that it has prepared.
            self._unawaited.clear()
            raise outcome.error
        return outcome

    def _exit(self) -> BaseException | None:
        context = self.context
        if self.misuse is not None:
            return self.misuse
        if self.suspended_on is not None:
            return Suspended(self.suspended_on)
        if self.restart_payload is not None:
            return Restarted(self.restart_payload.decode())
        if context.snoozed_for is not None:
            return Snoozed(context.snoozed_for)
        if context.retry_request is not None:
            return context.retry_request
        # Reading `cancel_reason` would tell the worker that the handler watches for its timeout itself.
        if context._cancel_reason is not None:
            return Cancelled(context._cancel_reason)
        return HandlerEnded("a durable call was made after the handler had ended") if self._has_ended else None

    def _apply(self, name: str, answer: Answer) -> None:
        context = self.context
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
            case "store_unavailable":
                self._record_problem(ValueProblem("unavailable", answer.message))
            case "no_room":
                context.log(f"{name!r} is tried again in {_NO_ROOM_SNOOZE.seconds} s: {answer.message}")
                with self._lock, context._lock:
                    if self._exit() is None:
                        context._snoozed_for = _NO_ROOM_SNOOZE

    def _count_new_entry(self, name: str) -> None:
        self._entry_count += 1
        max_entries = limits.MAX_ENTRIES * (limits.CLEAN_UP_ROOM_FACTOR if self.store.cleans_up else 1)
        if self._entry_count > max_entries and not self.clean_up.is_due:
            raise self.fail(
                f"{name!r} would pass the limit of {max_entries} entries in a journal: "
                "do more in each step, or call restart() to go on with an empty journal"
            )

    def _count_replay(self) -> None:
        assert self.held_log is not None, "a journal with entries holds the log"
        self.held_log.drop()
        self._replayed_count += 1
        if self._replayed_count == len(self._stored):
            self.held_log.release()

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


def _warn_unless_restorable(write: StepWrite, search_class: stored_errors.SearchClass | None) -> None:
    assert write.error is not None, "only errors are held"
    if stored_errors.cancelled_after_ms(write.error) is not None:
        return
    try:
        stored_errors.restore(write.error, search_class=search_class)
    except stored_errors.NotRestorable as problem:
        message = f"the job fails if it has to replay the {write.error.type} of step {write.name!r}, because {problem}"
        warn_once((write.error.type, "not restorable"), message)
