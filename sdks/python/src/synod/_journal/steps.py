"""Replays a step if the journal has its outcome, and otherwise runs and records it."""

from __future__ import annotations

import asyncio
import inspect
import traceback
from collections.abc import Callable
from concurrent.futures import Future
from datetime import timedelta
from functools import partial
from typing import Any

from synod._clock import monotonic_seconds
from synod._journal import limits, stored_errors
from synod._journal.back_off import back_off
from synod._journal.entries import (
    Answer,
    Entry,
    OpenTry,
    StepWrite,
    StoredError,
)
from synod._journal.journal import Journal, Thrown
from synod._journal.running_steps import RunningStep
from synod._journal.runtimes import Runtime
from synod._journal.step_function import StepFunction
from synod._journal.step_policy import StepPolicy, describe_failed_try
from synod._journal.step_try import TryTimedOut, run_try
from synod._journal.wait_gate import after_open_wait, let_wait_begin
from synod._retries import Retry, SoftTimeout
from synod._value_limits import result_size_problem
from synod.context import Cancelled, Snoozed
from synod.durable.errors import StepFailed

# How much longer than the first time a replayed step waits for the handler to cancel it.
_CANCELLATION_MARGIN_SECONDS = 5

step_checks: list[Callable[[str], str | None]] = []
"""Each gets a step's name before the step runs and before its result is stored, and may return a fatal problem."""


async def step(
    name: str, given: Callable[..., Any], retry: object, timeout: timedelta | None, journal: Journal, runtime: Runtime
) -> Any:
    running = RunningStep(name, runtime.loop)
    try:
        return await _step(running, given, retry, timeout, journal, runtime)
    except (Cancelled, asyncio.CancelledError):
        context = journal.context
        if context._cancel_reason == "cancelled" and not running.has_run and not journal.clean_up.follows(context):
            advice = "" if journal.store.has_clean_up else ": to run steps after that, give the job clean_up_timeout"
            context._warn(f"the step {name!r} was refused, because the job was cancelled{advice}")
        raise


async def _step(
    running: RunningStep,
    given: Callable[..., Any],
    retry: object,
    timeout: timedelta | None,
    journal: Journal,
    runtime: Runtime,
) -> Any:
    if inspect.iscoroutine(given):
        # The misuse is reported below, and Python's own warning would only distract from it.
        given.close()
    name, entry = journal.claim(running.name, "step")
    running.name = name
    try:
        function = StepFunction(given)
        policy = None if retry is None and timeout is None else StepPolicy.parse(retry, timeout)
    except (TypeError, ValueError) as error:
        raise journal.fail(f"the step {name!r} can't run, because {error}") from None
    if policy is not None:
        running.max_tries = None if retry is None else policy.max_attempts
    if outcome := await journal.outcome_of(name, "step", entry, runtime):
        return await _replay_step(outcome, function, journal, runtime)
    if entry is not None:
        running.failed_tries = entry.tries
        running.next_try_at = journal.opened_at + entry.due_in_ms / 1000
        # A step that has lost its options during a back-off gets one more try.
        policy = policy or StepPolicy()
    _run_checks(name, journal)
    return await _run_step(running, function, policy, journal, runtime)


def _run_checks(name: str, journal: Journal) -> None:
    for check in step_checks:
        if problem := check(name):
            raise journal.fail(problem)


async def _run_step(
    running: RunningStep, function: StepFunction, policy: StepPolicy | None, journal: Journal, runtime: Runtime
) -> Any:
    # The step counts as running from here until its caller goes on, so that no wait slips in between two steps.
    journal.start_step(running)
    write: Future[Answer] | None = None
    try:
        await journal.refuse_skipped_wait(runtime)
        await journal.prepare(runtime)
        while True:
            outcome = await _next_try(running, function, policy, journal, runtime)
            if isinstance(outcome, Thrown):
                return outcome
            try:
                await after_open_wait(running, journal, runtime)
            finally:
                # The work is done, even if the handler has cancelled the step because the wait has won.
                write = journal.write(outcome)
            answer = await journal.accepted(write, runtime)
            if outcome.retry_in_ms is None:
                break
            is_skipped = outcome.retry_in_ms <= journal.store.skipped_back_off_ms
            running.failed_tries = outcome.tries
            running.next_try_at = monotonic_seconds() + (0 if is_skipped else outcome.retry_in_ms / 1000)
            journal.steps.end_try(running)
    finally:
        if write is None:
            journal.steps.end(running)
        else:
            write.add_done_callback(lambda _: journal.steps.end(running))
    if outcome.error is not None:
        written = Entry(running.name, "step", "failed", error=outcome.error, tries=outcome.tries)
        return _step_failed(answer.entry or written, journal)
    journal.last_result_name = running.name
    return function.decode(outcome.value.encode())


async def _next_try(
    running: RunningStep, function: StepFunction, policy: StepPolicy | None, journal: Journal, runtime: Runtime
) -> StepWrite | Thrown:
    """Returns the write that records the try, or an error that goes straight to the handler."""
    tries = 0 if policy is None else running.failed_tries + 1
    running.retry_request = None
    is_announced = False
    try:
        if running.next_try_at is not None:
            await back_off(running, journal, runtime)
        await let_wait_begin(running, journal, runtime)
        if policy is not None and running.max_tries is not None:
            _announce_try(running, policy, journal)
            is_announced = True
        value = await run_try(running, function, policy.timeout if policy else None, journal, runtime)
        if isinstance(value, Thrown):
            raise value.error
        if running.retry_request is not None:
            raise running.retry_request
        if is_announced and journal.context._cancel_reason is not None:
            # The try has succeeded, even if its result comes too late to be stored.
            journal.store.announce_try(running.name, None)
    except BaseException as error:
        fails_try = is_announced and (running.retry_request is not None or isinstance(error, Retry | SystemExit))
        if not fails_try and not isinstance(error, Exception | asyncio.CancelledError):
            if isinstance(error, Snoozed | Retry):
                # Only the step's entry tells `patched` that the step has run.
                journal.hold_error(running, error)
            raise
        # These two exceptions are meant for the handler, so they end the step without using its tries.
        if policy is None or isinstance(error, asyncio.CancelledError | SoftTimeout):
            try:
                if not isinstance(error, asyncio.CancelledError | SoftTimeout):
                    await after_open_wait(running, journal, runtime)
            finally:
                journal.hold_error(running, error)
            if policy is not None and is_announced and isinstance(error, SoftTimeout):
                journal.soft_timeout_tries[running.name] = partial(_failed_try, running, error, policy, journal)
            return Thrown(error)
        if journal.context._cancel_reason is not None or running.has_nested_call or running.has_snoozed:
            if running.has_snoozed:
                journal.hold_error(running, error)
            # A try that was interrupted counts only after the job's timeout, and the supervisor records that.
            journal.raise_if_left()
        return _failed_try(running, error, policy, journal)
    if running.has_nested_call:
        journal.raise_if_left()
    _run_checks(running.name, journal)
    data = _encode_result(running.name, value, function, journal)
    return StepWrite(running.name, running.duration_ms, data.decode(), tries=tries)


def _announce_try(running: RunningStep, policy: StepPolicy, journal: Journal) -> None:
    number = running.failed_tries + 1
    # Members of string enums can't be sent to the supervisor.
    not_retried = tuple(map(str.__str__, policy.not_retried_errors))
    started = OpenTry(number, running.started_at, policy.delay_ms_after(number), not_retried)
    journal.store.announce_try(running.name, started)


def _failed_try(running: RunningStep, error: BaseException, policy: StepPolicy, journal: Journal) -> StepWrite:
    tries = running.failed_tries + 1
    # A thread that the function has started doesn't know its step, so its request arrives only as an exception.
    request = error if isinstance(error, Retry) else running.retry_request
    if request is not None:
        error = request if request.error is None else request.error
    is_timeout = isinstance(error, TryTimedOut)
    stored = StoredError("timedOut", str(error)) if is_timeout else stored_errors.store_try(error)
    delay_ms = policy.delay_ms_after(tries, stored.type if request is None else None)
    if delay_ms is not None and request is not None and request.delay is not None:
        delay_ms = limits.milliseconds(request.delay)
    detail = "" if journal.store.is_secret else f": {stored.message}"
    journal.context.log(f"{describe_failed_try(running.name, tries, delay_ms)}: {stored.type}{detail}")
    if delay_ms is None and not is_timeout and not journal.store.is_secret:
        # StepFailed has no cause, because a replay would lack it. So only the log has this traceback.
        journal.context.log("".join(traceback.format_exception(error)).rstrip())
    return StepWrite(running.name, running.duration_ms, error=stored, tries=tries, retry_in_ms=delay_ms)


def _step_failed(entry: Entry, journal: Journal) -> Thrown:
    error = entry.error
    assert error is not None, "a failed step has an error"
    failure = StepFailed(entry.name, error.type, error.message, stored_errors.data_of(error), entry.tries)
    return journal.throw(entry, failure)


def _encode_result(name: str, value: object, function: StepFunction, journal: Journal) -> bytes:
    try:
        data = function.encode(value, name, is_secret=journal.store.is_secret)
    except ValueError as error:
        detail = "" if journal.store.is_secret else f" ({error})"
        raise journal.fail(
            f"the result of step {name!r} can't be stored{detail}: "
            "return what JSON can hold, and what the function's annotation declares"
        ) from None
    if problem := result_size_problem(len(data), has_store=journal.context._has_value_store):
        raise journal.fail(f"the result of step {name!r} {problem}")
    return data


async def _replay_step(entry: Entry, function: StepFunction, journal: Journal, runtime: Runtime) -> Any:
    name = entry.name
    if entry.is_cancelled:
        return journal.throw(entry, journal.clean_up.begin())
    if entry.error is None:
        journal.last_result_name = name
        try:
            return function.decode(entry.value.encode())
        except ValueError as error:
            detail = "" if journal.store.is_secret else f" ({error})"
            raise journal.fail(
                f"the stored result of step {name!r} is not what its function now declares{detail}: "
                f"let the type accept old results. Otherwise, {journal.retry_advice(name)}"
            ) from None
    if entry.tries and stored_errors.is_of_try(entry.error):
        return _step_failed(entry, journal)
    cancelled_after_ms = stored_errors.cancelled_after_ms(entry.error)
    if cancelled_after_ms is None:
        return journal.restore_error(name, entry.error)
    # Raising CancelledError here would not look like a timeout or a sibling's failure to the code around the step.
    if runtime.loop is not None:
        await asyncio.sleep(cancelled_after_ms / 1000 + _CANCELLATION_MARGIN_SECONDS)
    raise journal.fail(
        f"the handler cancelled the step {name!r} in an earlier attempt and went on, but doesn't cancel it now: "
        f"put timeouts inside the step's function. {journal.retry_advice(name)}"
    )
