"""Runs handlers, and tells the supervisor how they ended."""

import asyncio
import atexit
import contextvars
import inspect
import math
import os
import threading
import time
from collections.abc import Awaitable, Coroutine, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from functools import lru_cache, partial
from typing import TYPE_CHECKING, Any

from synod import _wait_observer
from synod._current_context import running_context
from synod._retries import JobTries, Retry, RetryRules
from synod.context import AsyncContext, Cancelled, CancelReason, Context, Snoozed, WebhookDelivery
from synod.handlers import Handler
from synod.hooks import registry
from synod.hooks.attempts import needs_no_thread, run_attempt
from synod.hooks.bridge import Bridge
from synod.worker.core.child import errors, event_loop
from synod.worker.core.child.interrupts import Interrupts
from synod.worker.core.child.journal_store import ClusterStore, JournalWrites
from synod.worker.core.child.leftovers import Leftovers
from synod.worker.core.child.lifecycle import Listeners, run_stop_hooks
from synod.worker.core.child.link import Link
from synod.worker.core.child.output import Output, current_key
from synod.worker.core.child.process_state import ProcessState
from synod.worker.core.child.retry_advice import as_final, with_note, with_retry_advice
from synod.worker.core.child.signals import StopSignals
from synod.worker.core.child.work import Tracker, Work
from synod.worker.core.messages import Exit, Finished, JournalAnswer, Message, Notify, Retire, Run, Stop, Waiting
from synod.worker.core.shared_state import SharedState
from synod.worker.durable.journal import Journal
from synod.worker.handlers.layers import layers_of

if TYPE_CHECKING:
    from synod.models import Job, JobSpec

_THREAD_PREFIX = "synod-worker"
_PULSE_SECONDS = 0.25
_BACKGROUND_POLL_SECONDS = 0.25


@dataclass
class _Call:
    run: Run
    context: Context
    work: Work


class Executor:
    """All `async def` handlers of a process use one event loop, so they can keep connections between attempts."""

    def __init__(
        self,
        handlers: Mapping[str, Handler[Any, Any]],
        link: Link,
        output: Output,
        shared: SharedState,
        tracker: Tracker,
        signals: StopSignals,
    ) -> None:
        self._handlers = handlers
        self._link = link
        self._output = output
        self._shared = shared
        self._tracker = tracker
        self._signals = signals
        self._loop = tracker.loop
        self._listeners = Listeners(link)
        self._journal_writes = JournalWrites(link)
        middleware = [*registry.around_attempts.hooks(), *registry.around_attempts.hooks(around_async=True)]
        functions = [handler.function for handler in handlers.values()] + [hook.function for hook in middleware]
        layers = (layer for function in functions for layer in layers_of(function))
        self._process_state = ProcessState(self._loop, {it.__code__ for it in layers if hasattr(it, "__code__")})
        self._may_change_while_idle = False
        """Whether attempts have left threads or garbage behind, which can change the process between two jobs."""
        self._is_shared = False
        self._lock = threading.Lock()
        self._contexts: dict[int, Context] = {}
        """The attempts whose handlers have not returned."""
        self._early_stops: dict[int, CancelReason] = {}
        """Requests to stop that have overtaken their `Run` message."""
        self._tasks: set[asyncio.Task[Any]] = set()
        """The tasks that run handlers. The event loop itself keeps only weak references."""

    def serve(self, concurrency: int, stops: Link) -> None:
        """Returns when the supervisor asks the process to exit."""
        self._is_shared = concurrency > 1
        _wait_observer.observer = self._report_wait
        threading.Thread(target=self._receive_stops, args=(stops,), name=f"{_THREAD_PREFIX}-stops", daemon=True).start()
        last_message = self._serve_in_parallel(concurrency) if self._is_shared else self._serve_in_main_thread()
        if isinstance(last_message, Exit) and last_message.after_background_work:
            self._await_background_work(last_message.daemon_seconds)
        self._listeners.close()
        run_stop_hooks(self._loop)
        if self._tracker.active():
            # A normal exit would wait for the threads that an abandoned attempt has left. The `atexit` functions still
            # run, because an error tracker may have started one of those threads to report the attempt's failure.
            atexit._run_exitfuncs()
            os._exit(0)

    def _serve_in_main_thread(self) -> Message:
        while True:
            # Tasks that an attempt has left must run on now, and not wake up inside a later job.
            if self._tracker.has_used_loop and self._can_run_loop() and not self._link.has_buffered_data:
                event_loop.run_until_readable(self._loop, self._link.fileno())
            run = self._link.receive()
            if not isinstance(run, Run):
                return run
            call = self._accept(run)
            if self._is_async(run):
                self._run_on_loop(self._run_async(call))
            else:
                # `asyncio.run` in an earlier handler has unset the current loop.
                asyncio.set_event_loop(self._loop)
                contextvars.copy_context().run(self._run_sync, call)

    def _serve_in_parallel(self, concurrency: int) -> Message:
        last_message: asyncio.Future[Message] = self._loop.create_future()

        def dispatch() -> None:
            threads = ThreadPoolExecutor(concurrency, _THREAD_PREFIX)
            while isinstance(run := self._link.receive(), Run):
                call = self._accept(run)
                if self._is_async(run):
                    self._run_on_loop(self._run_async(call))
                else:
                    threads.submit(contextvars.copy_context().run, self._run_sync, call)
            self._loop.call_soon_threadsafe(last_message.set_result, run)

        threading.Thread(target=dispatch, name=f"{_THREAD_PREFIX}-runs", daemon=True).start()
        self._pulse()
        event_loop.run_until_done(self._loop, last_message)
        return last_message.result()

    def _pulse(self) -> None:
        """Shows the supervisor that no handler blocks the loop."""
        self._shared.loop_ran_at = time.monotonic()
        self._loop.call_later(_PULSE_SECONDS, self._pulse)

    def _await_background_work(self, daemon_seconds: float) -> None:
        daemons_end_at = time.monotonic() + daemon_seconds
        while self._tracker.has_background_work(with_daemons=time.monotonic() < daemons_end_at):
            if self._can_run_loop():
                event_loop.run_for(self._loop, _BACKGROUND_POLL_SECONDS)
            else:
                time.sleep(_BACKGROUND_POLL_SECONDS)

    def _can_run_loop(self) -> bool:
        """The user's code may have closed the loop, or may run it in a thread of its own."""
        return not self._loop.is_closed() and not self._loop.is_running()

    def _run_on_loop(self, coroutine: Coroutine[Any, Any, None]) -> None:
        if self._is_shared:
            asyncio.run_coroutine_threadsafe(coroutine, self._loop)
        else:
            event_loop.run_until_done(self._loop, self._loop.create_task(coroutine))

    def _receive_stops(self, stops: Link) -> None:
        while isinstance(stop := stops.receive(), Stop | Notify | JournalAnswer):
            if isinstance(stop, JournalAnswer):
                self._journal_writes.receive(stop)
                continue
            if isinstance(stop, Notify):
                self._listeners.add(stop)
                continue
            with self._lock:
                context = self._contexts.get(stop.key)
                if stop.key > self._shared.started_key:
                    self._early_stops[stop.key] = stop.reason
            if context:
                # Later attempts need this thread, even if a callback calls `sys.exit`.
                with suppress(BaseException):
                    context.request_cancel(stop.reason)

    def _report_wait(self, held_up: Sequence["Job"], seconds: float) -> None:
        if self._link.is_inherited:
            return
        job_id = held_up[0].job_id if held_up else None
        handlers = {job.spec["handler"]["handler"] for job in held_up if job.state == "ready" and "handler" in job.spec}
        # A thread that a handler has started doesn't know its attempt, so its wait counts for all of them.
        own_key = current_key.get()
        for key in list(self._contexts) if own_key is None else [own_key]:
            self._link.send(Waiting(key, seconds, job_id, sorted(handlers)))

    def _is_async(self, run: Run) -> bool:
        return run.handler in self._handlers and needs_no_thread(self._handlers[run.handler])

    def _accept(self, run: Run) -> _Call:
        if time.monotonic() >= self._shared.deadline:
            # The supervisor was suspended while it sent the attempt, and the watchdog is about to kill this process.
            os._exit(1)
        webhook = run.context.pop("webhook", None)
        nominal_ms = run.context.pop("nominal_ms", None)
        handler = self._handlers.get(run.handler)
        rules = _retry_rules(handler, run.tries)
        context_class = AsyncContext if handler is not None and handler.has_async_layer else Context
        context = context_class(
            **run.context,
            handler=run.handler,
            is_last_try=rules.is_last_try,
            retry_rules=rules,
            nominal=None if nominal_ms is None else datetime.fromtimestamp(nominal_ms / 1000, timezone.utc),
            payload_text=run.payload.decode(errors="replace"),
            webhook=webhook and WebhookDelivery(**webhook),
            write_log=partial(self._output.write_line, run.key),
            load_spec=partial(_load_spec, run.spec),
        )
        store = ClusterStore(run, self._journal_writes, self._shared, is_at_most_once=rules.job.is_at_most_once)
        context._journal = Journal(context, store)
        work = self._tracker.begin(run.key, _package_of(handler))
        with self._lock:
            if not self._contexts and self._may_change_while_idle:
                self._process_state.restore(is_in_use=False)
                self._shared.has_background_work = self._tracker.has_background_activities()
            self._shared.started_key = run.key
            self._contexts[run.key] = context
            if reason := self._early_stops.pop(run.key, None):
                context.request_cancel(reason)
        return _Call(run, context, work)

    def _run_sync(self, call: _Call) -> None:
        try:
            value = self._invoke(call)
        except BaseException as error:
            self._finish(call, error=error)
            return
        if inspect.isawaitable(value):
            self._run_on_loop(self._run_async(call, value))
        else:
            self._finish(call, result=value)

    async def _run_async(self, call: _Call, awaitable: Awaitable[bytes | None] | None = None) -> None:
        task = asyncio.current_task()
        assert task is not None
        self._tasks.add(task)
        self._tracker.disown(task)
        call.context.on_cancel(partial(self._loop.call_soon_threadsafe, task.cancel))
        try:
            result = await (self._invoke(call) if awaitable is None else awaitable)
        except BaseException as error:
            self._finish(call, error=error)
        else:
            self._finish(call, result=result)
        self._tasks.remove(task)

    def _invoke(self, call: _Call) -> Any:
        run, context = call.run, call.context
        current_key.set(run.key)
        running_context.set(context)
        self._tracker.enter(call.work)
        context.raise_if_cancelled()
        handler = self._handlers.get(run.handler)
        if handler is None:
            raise LookupError(f"the worker's modules no longer have the handler {run.handler}: restart the worker")

        def invoke() -> Any:
            payload = handler.decode_payload(run.payload, secret=run.secret_payload)
            if run.timeout_grace_seconds is None and handler.soft_timeout is None:
                return handler.invoke(payload, context)
            return Interrupts(context, run.timeout_grace_seconds or 0).invoke(handler, payload, context)

        return run_attempt(handler, context, invoke, self._create_bridge)

    def _create_bridge(self) -> Bridge:
        return Bridge(self._loop, None if self._is_shared else partial(event_loop.run_until_done, self._loop))

    def _finish(self, call: _Call, *, result: bytes | None = None, error: BaseException | None = None) -> None:
        if self._link.is_inherited:
            self._exit_fork(call, error)
        key, context, work = call.run.key, call.context, call.work
        is_exposed = work.has_interrupted_program or (error is not None and self._is_exposed_to_signals(work))
        self._output.await_queued_records()
        self._output.flush()
        with self._lock:
            del self._contexts[key]
            self._may_change_while_idle |= work.has_activities or error is not None
            changed_setting = self._process_state.restore(is_in_use=bool(self._contexts))
        finished = self._outcome_of(call, result, error)
        if context.cancelled or is_exposed:
            finished = finished._replace(saw_stop=context.cancelled, is_exposed=is_exposed)
        self._output.flush()
        if changed_setting:
            self._link.send(Retire(key, f"ended with a change to {changed_setting}"))

        if finished.error_type is None and finished.snooze_ms is None and not finished.saw_stop:
            work.state = "succeeded"
            self._tracker.forget(work)
            if work.has_activities or work.has_programs:
                finished = finished._replace(may_have_background_work=True)
            self._link.send(finished)
            return
        work.state = "abandoned"
        leftovers = Leftovers(work, self._tracker, self._link)
        if leftovers.exist():
            self._link.send(finished._replace(has_leftovers=True))
            leftovers.end_in_background()
        else:
            self._tracker.forget(work)
            self._link.send(finished)

    def _outcome_of(self, call: _Call, result: bytes | None, error: BaseException | None) -> Finished:
        key, context = call.run.key, call.context
        journal = context._open_journal()
        if misuse := journal.misuse:
            self._log_traceback(key, misuse)
            failure = Finished(key, error_type=errors.type_of(misuse), error_message=errors.message_of(misuse))
            return as_final(failure, context)
        if error is not None and not _is_requested_exit(error, context):
            self._log_traceback(key, error)
        if context.snoozed_for is not None:
            snooze_ms = math.ceil(context.snoozed_for / timedelta(milliseconds=1))
            return Finished(key, snooze_ms=snooze_ms, suspended_on=journal.suspended_on)
        if request := context.retry_request:
            error = request if request.error is None else request.error
            if error is not request:
                self._log_traceback(key, error)
        if error is None:
            return Finished(key, result)
        failure = Finished(
            key,
            error_type=errors.type_of(error),
            error_message=errors.message_of(error),
            is_disturbed=call.work.is_disturbed and isinstance(error, asyncio.CancelledError),
        )
        if note := journal.note_on(error):
            failure = with_note(failure, note)
        return with_retry_advice(failure, context, error)

    def _is_exposed_to_signals(self, work: Work) -> bool:
        # A program that the modules or an earlier attempt have started may have served this attempt.
        may_share_programs = self._tracker.has_run_programs and self._shared.is_signalled
        return work.has_programs or may_share_programs or not self._signals.are_ignored

    def _log_traceback(self, key: int, error: BaseException) -> None:
        with suppress(OSError):
            self._output.write_line(key, errors.traceback_of(error), is_stderr=True)

    def _exit_fork(self, call: _Call, error: BaseException | None) -> None:
        """The handler has forked, and the fork has left the handler too."""
        status = int(error is not None)
        if isinstance(error, SystemExit):
            status = error.code if isinstance(error.code, int) else int(error.code is not None)
        elif error is not None:
            self._log_traceback(call.run.key, error)
        self._output.flush()
        os._exit(status)


def _is_requested_exit(error: BaseException, context: Context) -> bool:
    """Whether the exception only carries out a snooze, a retry or a request to stop. A task group may wrap it."""
    if errors.is_group(error):
        return all(_is_requested_exit(inner, context) for inner in getattr(error, "exceptions", ()))
    if isinstance(error, Snoozed):
        return context.snoozed_for is not None
    if isinstance(error, Retry):
        return context.retry_request is not None
    return context.cancelled and isinstance(error, Cancelled | asyncio.CancelledError)


@lru_cache(maxsize=256)
def _retry_rules(handler: Handler[Any, Any] | None, tries: tuple[Any, ...]) -> RetryRules:
    """Most attempts of a handler are first tries under the same policy, so they share their rules."""
    return RetryRules.of_handler(handler, JobTries(*tries))


def _package_of(handler: Handler[Any, Any] | None) -> str:
    return str(getattr(handler and handler.function, "__module__", "")).partition(".")[0]


def _load_spec(data: bytes) -> "JobSpec":
    # Most handlers never read their spec, and so their processes never import protobuf.
    from synod.worker.core.child.spec import decode_spec

    return decode_spec(data)
