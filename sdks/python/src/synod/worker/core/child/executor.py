"""Runs handlers, and tells the supervisor how they ended."""

import asyncio
import contextvars
import math
import os
import threading
import time
from collections.abc import Awaitable, Coroutine, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import datetime, timedelta, timezone
from functools import lru_cache, partial
from typing import TYPE_CHECKING, Any

from synod._current_context import running_context
from synod._journal.journal import Journal
from synod._journal.operations import OPERATIONS
from synod._journal.runtimes import BLOCKING, OnLoop, Runtime, run_blocking
from synod._masked_results import with_masked
from synod._retries import JobTries, Retry, RetryRules
from synod._secret_mask import SecretMask
from synod._value_limits import MAX_INLINE_PAYLOAD_BYTES
from synod.context import AsyncContext, Cancelled, CancelReason, Context, Snoozed, WebhookDelivery
from synod.durable.errors import ValueLost
from synod.errors import OwnDuplicateError
from synod.handlers import Handler, handler_retry_rules
from synod.hooks.attempts import needs_no_thread, run_attempt
from synod.hooks.bridge import Bridge
from synod.worker.core.child import errors, event_loop
from synod.worker.core.child.journal_store import ClusterStore, JournalWrites
from synod.worker.core.child.lifecycle import Listeners
from synod.worker.core.child.link import Link
from synod.worker.core.child.output import current_key
from synod.worker.core.child.process import Call, Process
from synod.worker.core.child.retry_advice import as_final, with_note, with_retry_advice
from synod.worker.core.child.stored_inputs import load_inputs
from synod.worker.core.child.value_link import ValueLink, hash_of, in_background
from synod.worker.core.messages import (
    Chunk,
    Cleared,
    Exit,
    Finished,
    JournalAnswer,
    Message,
    Notify,
    Run,
    Signalled,
    StartAnswered,
    Stop,
    Transferred,
)
from synod.worker.core.safeguard import ChildSafeguard, overrides_of

if TYPE_CHECKING:
    from synod.models import JobSpec

_THREAD_PREFIX = "synod-worker"
_PULSE_SECONDS = 0.25
# The event loop runs between attempts once the process has been idle this long, which saves starting it for each job.
_IDLE_SECONDS = 0.01


class Executor:
    def __init__(self, process: Process, safeguards: Sequence[ChildSafeguard]) -> None:
        self.listeners = Listeners(process.link)
        self._process = process
        self._safeguards = safeguards
        self._start_hooks = overrides_of("attempt_started", safeguards)
        self._end_hooks = overrides_of("attempt_ended", safeguards)
        self._handlers = process.handlers
        self._link = process.link
        self._output = process.output
        self._shared = process.shared
        self._loop = process.loop
        self._journal_writes = JournalWrites(process.link)
        self._values = ValueLink(process.link)
        self._lock = threading.Lock()
        self._early_stops: dict[int, CancelReason] = {}
        """Requests to stop that have overtaken their `Run` message."""

    def serve(self, concurrency: int, stops: Link) -> Exit:
        """Returns when the supervisor asks the process to exit."""
        threading.Thread(target=self._receive_stops, args=(stops,), name=f"{_THREAD_PREFIX}-stops", daemon=True).start()
        request = self._serve_in_parallel(concurrency) if self._process.is_shared else self._serve_in_main_thread()
        assert isinstance(request, Exit), "the supervisor sends only Run and Exit on this socket"
        return request

    def _serve_in_main_thread(self) -> Message:
        if self._process.has_used_loop:
            self._run_loop_while_idle(at_once=True)
        while True:
            run = self._link.receive()
            if not isinstance(run, Run):
                return run
            call = self._accept(run)
            if call.handler and needs_no_thread(call.handler):
                self._run_on_loop(self._run_async(call))
                self._run_loop_while_idle(at_once=False)
            else:
                if self._process.keeps_context:
                    self._run_sync(call)
                else:
                    contextvars.copy_context().run(self._run_sync, call)
                if self._process.has_used_loop:
                    # A stream of `def` jobs must not starve the tasks.
                    self._run_loop_while_idle(at_once=bool(asyncio.all_tasks(self._loop)))

    def _run_loop_while_idle(self, *, at_once: bool) -> None:
        """Tasks and timers that an attempt has left must run on now, and not wake up inside a later job."""
        if self._link.has_buffered_data or not self._process.can_run_loop:
            return
        if at_once or not self._link.wait_for_data(_IDLE_SECONDS):
            event_loop.run_until_readable(self._loop, self._link.fileno())

    def _serve_in_parallel(self, concurrency: int) -> Message:
        last_message: asyncio.Future[Message] = self._loop.create_future()

        def dispatch() -> None:
            threads = ThreadPoolExecutor(concurrency, _THREAD_PREFIX)
            while isinstance(run := self._link.receive(), Run):
                call = self._accept(run)
                if call.handler and needs_no_thread(call.handler):
                    self._run_on_loop(self._run_async(call))
                elif self._process.keeps_context:
                    threads.submit(self._run_sync, call)
                else:
                    threads.submit(contextvars.copy_context().run, self._run_sync, call)
            self._loop.call_soon_threadsafe(last_message.set_result, run)

        # If this were a daemon thread, every thread that a handler starts would inherit that.
        threading.Thread(target=dispatch, name=f"{_THREAD_PREFIX}-runs").start()
        self._pulse()
        try:
            event_loop.run_until_done(self._loop, last_message)
        finally:
            self._link.stop_receiving()
        return last_message.result()

    def _pulse(self) -> None:
        """Shows the supervisor that no handler blocks the loop."""
        self._shared.loop_ran_at = time.monotonic()
        self._loop.call_later(_PULSE_SECONDS, self._pulse)

    def _run_on_loop(self, coroutine: Coroutine[Any, Any, None]) -> None:
        if self._process.is_shared:
            asyncio.run_coroutine_threadsafe(coroutine, self._loop)
        else:
            self._run_loop_until(self._loop.create_task(coroutine))

    def _receive_stops(self, stops: Link) -> None:
        expected = Stop | Notify | JournalAnswer | StartAnswered | Chunk | Transferred | Signalled
        while isinstance(stop := stops.receive(), expected):
            if isinstance(stop, Signalled):
                if self._process.on_signalled:
                    in_background(partial(self._process.on_signalled, stop))
                continue
            if isinstance(stop, JournalAnswer):
                self._journal_writes.receive(stop)
                continue
            if isinstance(stop, StartAnswered):
                self._journal_writes.start_answer(stop.key).set_result(stop.is_recorded)
                continue
            if isinstance(stop, Chunk | Transferred):
                self._values.receive(stop)
                continue
            if isinstance(stop, Notify):
                for number, name in enumerate(stop.stored_fields, start=1):
                    stop.fields[name] = self._values.take(-number).decode(errors="replace")
                self.listeners.add(stop)
                continue
            with self._lock:
                call = self._process.calls.get(stop.key)
                if stop.key > self._shared.started_key:
                    self._early_stops[stop.key] = stop.reason
            if call:
                # Later attempts need this thread, even if a callback calls `sys.exit`.
                with suppress(BaseException):
                    call.context.request_cancel(stop.reason)
            self._shared.count_handled_stop()

    def _accept(self, run: Run) -> Call:
        if time.monotonic() >= self._shared.deadline:
            # The supervisor was suspended while it sent the attempt, and the watchdog is about to kill this process.
            os._exit(1)
        webhook = run.context.pop("webhook", None)
        nominal_ms = run.context.pop("nominal_ms", None)
        if masked_steps := run.context.pop("masked_steps", ()):
            run.context["result_texts"] = with_masked(run.context["result_texts"], masked_steps)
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
            load_spec=partial(_load_spec, run),
        )
        context._create_journal = partial(self._create_journal, run)
        context._has_value_store = run.inline_result_max_bytes > 0
        context._inherit_limit_key = self._process.inherit_limit_key
        if run.secret_payload:
            context._secret_mask = SecretMask(run.payload)
        if run.journal:
            # A replay holds its log back from the handler's first line.
            context._open_journal()
        call = Call(run, context, handler, bool(run.payload_ref or run.stored_results or run.journal))
        with self._lock:
            self._shared.started_key = run.key
            self._process.calls[run.key] = call
            if reason := self._early_stops.pop(run.key, None):
                context.request_cancel(reason)
        return call

    def _create_journal(self, run: Run, context: Context) -> Journal:
        is_at_most_once = JobTries(*run.tries).is_at_most_once
        store = ClusterStore(run, self._journal_writes, self._values, self._shared, is_at_most_once=is_at_most_once)
        journal = Journal(context, store, OPERATIONS)
        for safeguard in self._safeguards:
            safeguard.journal_opened(journal)
        return journal

    async def _load_inputs(self, call: Call, runtime: Runtime) -> None:
        """The supervisor ends the downloads of an attempt that is asked to stop."""
        call.input_error = await load_inputs(call, self._values, runtime)
        call.context.load_spec = partial(_load_spec, call.run)

    def _run_sync(self, call: Call) -> None:
        if call.has_stored_inputs:
            run_blocking(self._load_inputs(call, BLOCKING))
        try:
            value = self._invoke(call)
        except BaseException as error:
            self._finish(call, error=error)
            return
        if value is None or isinstance(value, bytes):
            self._finish(call, result=value)
        else:
            self._run_on_loop(self._run_async(call, value))

    async def _run_async(self, call: Call, awaitable: Awaitable[bytes | None] | None = None) -> None:
        # The event loop itself keeps only a weak reference to the task.
        task = call.task = asyncio.current_task()
        assert task is not None
        if call.has_stored_inputs and awaitable is None:
            await self._load_inputs(call, OnLoop(self._loop))
        call.context.on_cancel(partial(self._loop.call_soon_threadsafe, task.cancel))
        try:
            result = await (self._invoke(call) if awaitable is None else awaitable)
        except BaseException as error:
            self._finish(call, error=error)
        else:
            self._finish(call, result=result)

    def _invoke(self, call: Call) -> Any:
        run, context, handler = call.run, call.context, call.handler
        current_key.set(run.key)
        running_context.set(context)
        with self._lock:
            for attempt_started in self._start_hooks:
                attempt_started(call)
        context.raise_if_cancelled()
        if call.input_error is not None:
            raise call.input_error
        if handler is None:
            raise LookupError(f"the worker's modules no longer have the handler {run.handler}: restart the worker")

        def invoke() -> Any:
            payload = handler.decode_payload(run.payload, secret=run.secret_payload)
            return call.invoke(handler, payload, context) if call.invoke else handler.invoke(payload, context)

        return run_attempt(handler, context, invoke, self._create_bridge)

    def _create_bridge(self) -> Bridge:
        return Bridge(self._loop, None if self._process.is_shared else self._run_loop_until)

    def _run_loop_until(self, future: asyncio.Future[Any]) -> None:
        self._process.has_used_loop = True
        event_loop.run_until_done(self._loop, future)

    def _finish(self, call: Call, *, result: bytes | None = None, error: BaseException | None = None) -> None:
        if self._link.is_inherited:
            self._exit_fork(call, error)
        key, context = call.run.key, call.context
        context._has_attempt_ended = True
        is_stopped = context.cancel_reason is not None
        if context._journal is not None:
            # Middleware may have published a value without calling the handler.
            context._journal.publisher.send_if_new()
        misuse = context._journal and context._journal.misuse
        has_left_early = context.snoozed_for is not None or context.retry_request or misuse
        call.error = error
        call.has_succeeded = error is None and not is_stopped and not has_left_early
        with self._lock:
            del self._process.calls[key]
            for attempt_ended in self._end_hooks:
                attempt_ended(call)

        if call.has_succeeded:
            finished = Finished(key, result, may_have_background_work=call.has_background_work)
        else:
            finished = self._outcome_of(call, result, error)._replace(saw_stop=is_stopped, loss=call.loss)
        if call.context._last_progress_value is not None:
            finished = finished._replace(progress_value=call.context._last_progress_value)
        self._output.flush()
        # The error's traceback leads back to the call, and the cycle would keep the handler's variables alive.
        call.error = call.input_error = context._expected_error = None
        if _has_large_value(finished, call.run):
            in_background(partial(self._report_large_value, call, finished))
        else:
            self._report(call, finished)

    def _report_large_value(self, call: Call, finished: Finished) -> None:
        if finished.result:
            data, finished = finished.result, finished._replace(result=None)
        else:
            data, finished = finished.restart_payload or b"", finished._replace(restart_payload=b"")
        self._report(call, finished._replace(large_value=(self._values.send(data), hash_of(data))))

    def _report(self, call: Call, finished: Finished) -> None:
        if call.cleanups:
            self._link.send(finished._replace(has_leftovers=True))
            threading.Thread(target=self._clean_up, args=(call,), name=f"{_THREAD_PREFIX}-cleanup", daemon=True).start()
        else:
            self._link.send(finished)

    def _clean_up(self, call: Call) -> None:
        for cleanup in call.cleanups:
            cleanup()
        self._link.send(Cleared(call.run.key))

    def _outcome_of(self, call: Call, result: bytes | None, error: BaseException | None) -> Finished:
        key, context = call.run.key, call.context
        journal = context._open_journal()
        if isinstance(lost := journal.misuse, ValueLost):
            return as_final(Finished(key, error_type=lost.error_type, error_message=str(lost)), context)
        if misuse := journal.misuse:
            self._log_traceback(call, misuse)
            return as_final(_failure_of(call, misuse), context)
        if journal.clean_up.is_finished_by(error) and context.snoozed_for is None and not context.retry_request:
            return Finished(key, has_cleaned_up=True)
        if error is not None and not _is_requested_exit(error, context):
            self._log_traceback(call, error)
        if context.snoozed_for is not None:
            snooze_ms = math.ceil(context.snoozed_for / timedelta(milliseconds=1))
            return Finished(
                key,
                snooze_ms=snooze_ms,
                suspended_on=journal.suspended_on,
                restart_payload=journal.restart_payload,
                waits_for_value_store=journal.waits_for_value_store,
                held_by_patch=journal.held_by_patch,
            )
        if isinstance(error, OwnDuplicateError) and not context.retry_request:
            return as_final(_failure_of(call, error), context)
        if request := context.retry_request:
            error = request if request.error is None else request.error
            if error is not request:
                self._log_traceback(call, error)
        if error is None:
            return Finished(key, result)
        failure = _failure_of(call, error)._replace(is_error_expected=error is context._expected_error)
        if note := journal.note_on(error):
            failure = with_note(failure, note)
        return with_retry_advice(failure, context, error)

    def _log_traceback(self, call: Call, error: BaseException) -> None:
        with suppress(OSError):
            self._output.write_line(call.run.key, errors.traceback_of(error, call.context._secret_mask), is_stderr=True)

    def _exit_fork(self, call: Call, error: BaseException | None) -> None:
        """The handler has forked, and the fork has left the handler too."""
        status = int(error is not None)
        if isinstance(error, SystemExit):
            status = error.code if isinstance(error.code, int) else int(error.code is not None)
        elif error is not None:
            self._log_traceback(call, error)
        self._output.flush()
        os._exit(status)


def _failure_of(call: Call, error: BaseException) -> Finished:
    message = errors.message_of(error, call.context._secret_mask)
    return Finished(call.run.key, error_type=errors.type_of(error), error_message=message)


def _has_large_value(finished: Finished, run: Run) -> bool:
    if finished.restart_payload is not None:
        return len(finished.restart_payload) > MAX_INLINE_PAYLOAD_BYTES
    return finished.result is not None and 0 < run.inline_result_max_bytes < len(finished.result)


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
    return handler_retry_rules(handler, JobTries(*tries))


def _load_spec(run: Run) -> "JobSpec":
    # Most handlers never read their spec, and so their processes never import protobuf.
    from synod.worker.core.child.spec import decode_spec

    return decode_spec(run.spec, run.payload)
