"""The five durable calls. Each one replays its entry if the journal has it, and otherwise records a new one."""

from __future__ import annotations

import asyncio
import inspect
import math
import time
from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from concurrent.futures import Future
from datetime import timedelta
from functools import partial
from typing import Any

from synod._variable_scope import VariableScope
from synod.durable.errors import CallFailed, CallOutcome, SignalRejected, SignalTimedOut
from synod.errors import InvalidArgumentError
from synod.hooks.registry import around_submissions
from synod.hooks.submissions import with_submit_middleware
from synod.serialization import parse_result
from synod.worker.durable import limits, stored_errors
from synod.worker.durable.entries import Answer, CallWrite, Child, Entry, SignalWrite, SleepWrite, StepWrite, Write
from synod.worker.durable.journal import Journal, RunningStep, Thrown, current_step
from synod.worker.durable.runtimes import Runtime, run_blocking
from synod.worker.durable.step_function import StepFunction

# How much longer than the first time a replayed step waits for the handler to cancel it.
_CANCELLATION_MARGIN_SECONDS = 5

step_checks: list[Callable[[str], None]] = []
"""Each of these is called with a step's name before the step runs, so that an integration can warn of a mistake."""


async def step(name: str, given: Callable[..., Any], journal: Journal, runtime: Runtime) -> Any:
    if inspect.iscoroutine(given):
        # The misuse is reported below, and Python's own warning would only distract from it.
        given.close()
    entry = journal.claim(name, "step")
    try:
        function = StepFunction(given)
    except TypeError as error:
        raise journal.fail(f"the step {name!r} can't run, because {error}") from None
    if entry is not None:
        return await _replay_step(entry, function, journal, runtime)

    for check in step_checks:
        check(name)
    # The step counts as running from here until its caller goes on, so that no wait slips in between two steps.
    running = journal.start_step(name, runtime)
    write: Future[Answer] | None = None
    try:
        await journal.refuse_skipped_wait(runtime)
        await journal.prepare(runtime)
        running.started_at = time.monotonic()
        data = await _run_step(running, function, journal, runtime)
        if isinstance(data, Thrown):
            return data
        write = journal.write(StepWrite(name, running.duration_ms, data.decode()))
        await journal.accepted(write, runtime)
    finally:
        if write is None:
            journal.end_step(running)
        else:
            write.add_done_callback(lambda _: journal.end_step(running))
    journal.last_result_name = name
    return function.decode(data)


async def sleep(name: str, duration: timedelta, journal: Journal, runtime: Runtime) -> None:
    entry = journal.claim(name, "sleep")
    if problem := limits.duration_problem(duration, f"the duration of the sleep {name!r}"):
        raise journal.fail(problem)
    write = SleepWrite(name, max(0, _milliseconds(duration)))
    await _wait(name, entry, partial(_send, write, journal, runtime), journal, runtime)


async def wait_for_signal(name: str, timeout: timedelta | None, prompt: str, journal: Journal, runtime: Runtime) -> Any:
    entry = journal.claim(name, "signal")
    if timeout is not None and (problem := limits.duration_problem(timeout, f"the timeout of {name!r}")):
        raise journal.fail(problem)
    if not isinstance(prompt, str) or limits.characters_in(prompt) > limits.MAX_PROMPT_CHARACTERS:
        raise journal.fail(f"the prompt of {name!r} must be a str of at most {limits.MAX_PROMPT_CHARACTERS} characters")
    # For the cluster, 0 means no limit. A deadline that has passed must time out instead.
    timeout_ms = 0 if timeout is None else max(1, _milliseconds(timeout))
    write = SignalWrite(name, timeout_ms, limits.shortened(prompt, limits.MAX_PROMPT_CHARACTERS))
    entry = await _wait(name, entry, partial(_send, write, journal, runtime), journal, runtime)
    if entry.error is None:
        return parse_result(entry.value) if entry.value else None
    if entry.error.type == "SignalTimedOut":
        return Thrown(SignalTimedOut(entry.error.message))
    return Thrown(SignalRejected(entry.error.message, entry.reason))


async def call(name: str, given: Any, is_list: bool, journal: Journal, runtime: Runtime) -> Any:
    entry = journal.claim(name, "callAll" if is_list else "call")
    if is_list and (not isinstance(given, Iterable) or isinstance(given, str | Mapping)):
        raise journal.fail(f"{name!r} needs a list of jobs, not {type(given).__name__}: for one job, use call")
    jobs = list(given) if is_list else [given]
    if entry is not None and len(entry.children) != len(jobs):
        raise journal.fail(
            f"{name!r} was recorded with {len(entry.children)} jobs, but now has {len(jobs)}: "
            "build the list from the payload and the results of steps, or give the new call another name"
        )
    if not jobs:
        return []
    if len(jobs) > limits.MAX_CALLED_JOBS:
        raise journal.fail(f"{name!r} has {len(jobs)} jobs, more than {limits.MAX_CALLED_JOBS}: do more in each job")
    write = CallWrite(name, jobs, is_list)
    entry = await _wait(name, entry, partial(_send_call, write, entry, journal, runtime), journal, runtime)
    outcomes = [_outcome_of(child, job) for child, job in zip(entry.children, jobs, strict=True)]
    if entry.error is not None:
        return Thrown(CallFailed(entry.error.message, outcomes))
    return [outcome.result for outcome in outcomes] if is_list else outcomes[0].result


async def _run_step(running: RunningStep, function: StepFunction, journal: Journal, runtime: Runtime) -> bytes | Thrown:
    """Returns the step's result as JSON."""
    name = running.name
    try:
        with VariableScope(current_step, running):
            value = function.call(journal.key_of(name))
            if inspect.isawaitable(value):
                if runtime.loop is None:
                    getattr(value, "close", lambda: None)()
                    raise journal.fail(f"the function of step {name!r} is async: make its caller an `async def` too")
                value = await value
    except (Exception, asyncio.CancelledError) as error:
        journal.hold_error(running, error)
        return Thrown(error)
    if running.has_nested_call:
        journal.raise_if_left()

    try:
        data = function.encode(value, name, is_secret=journal.store.is_secret)
    except ValueError as error:
        detail = "" if journal.store.is_secret else f" ({error})"
        raise journal.fail(
            f"the result of step {name!r} can't be stored{detail}: "
            "return what JSON can hold, and what the function's annotation declares"
        ) from None
    if len(data) > limits.MAX_VALUE_BYTES:
        raise journal.fail(
            f"the result of step {name!r} has {len(data)} bytes, more than {limits.MAX_VALUE_BYTES}: "
            "store it and return where"
        )
    return data


async def _replay_step(entry: Entry, function: StepFunction, journal: Journal, runtime: Runtime) -> Any:
    name = entry.name
    await journal.replay_turn(name, runtime)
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


async def _wait(
    name: str, entry: Entry | None, send: Callable[[], Awaitable[Entry]], journal: Journal, runtime: Runtime
) -> Entry:
    """Returns the entry of a wait that is over. Suspends the job if it is not."""
    if entry is not None and entry.state != "waiting":
        await journal.replay_turn(name, runtime)
        journal.last_result_name = name
        return entry
    journal.start_wait(name)
    try:
        await journal.settle_before_wait(name, runtime)
        entry = await send()
        if entry.state == "waiting":
            # A parallel branch may have started a step while the write was on its way.
            await journal.settle_before_wait(name, runtime)
            journal.suspend(name)
            journal.raise_if_left()
        journal.last_result_name = name
        return entry
    finally:
        journal.end_wait()


async def _send(write: Write, journal: Journal, runtime: Runtime) -> Entry:
    answer = await journal.accepted(journal.write(write), runtime)
    assert answer.entry is not None, "an accepted wait is answered with its entry"
    return answer.entry


async def _send_call(write: CallWrite, stored: Entry | None, journal: Journal, runtime: Runtime) -> Entry:
    # A worker's processes import the client only if they use it.
    from synod.client._encode import encode
    from synod.client._job_id import JobId

    try:
        specs = [
            encode("JobSpec", job, f"jobs[{index}]" if write.is_list else "") for index, job in enumerate(write.jobs)
        ]
    except InvalidArgumentError as error:
        raise journal.fail(f"{write.name!r} has an invalid job: {error}") from None
    if not all("handler" in spec for spec in specs):
        raise journal.fail(f"{write.name!r} can call only the jobs of handlers and tasks: submit others in a step")
    creates_jobs = stored is None or not all(child.job_id for child in stored.children)
    if not creates_jobs or not around_submissions.entries:
        return await _send(write, journal, runtime)

    entries: list[Entry] = []

    async def submit_async(_client: None, jobs: Sequence[Any]) -> list[JobId[Any]]:
        entries.append(await _send(write._replace(jobs=jobs), journal, runtime))
        return [JobId(child.job_id) for child in entries[0].children]

    def submit_blocking(_client: None, jobs: Sequence[Any]) -> list[JobId[Any]]:
        return run_blocking(submit_async(None, jobs))

    if runtime.loop is None:
        with_submit_middleware(submit_blocking)(None, write.jobs)
    else:
        await with_submit_middleware(submit_async)(None, write.jobs)
    return entries[0]


def _outcome_of(child: Child, job: Any) -> CallOutcome:
    if child.error is not None:
        return CallOutcome(
            job_id=child.job_id, state=child.state, error_type=child.error.type, message=child.error.message
        )
    if hasattr(job, "decode_result"):
        result = job.decode_result(child.result)
    else:
        result = parse_result(child.result.decode(errors="replace")) if child.result else None
    return CallOutcome(job_id=child.job_id, state=child.state, result=result)


def _milliseconds(duration: timedelta) -> int:
    return math.ceil(duration / timedelta(milliseconds=1))
