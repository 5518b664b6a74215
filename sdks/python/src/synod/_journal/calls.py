"""`call`, `call_all` and `start`, which create child jobs."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from synod._journal import fingerprints, limits
from synod._journal.entries import (
    CallWrite,
    Child,
    Entry,
    Kind,
)
from synod._journal.journal import Journal, Thrown
from synod._journal.running_steps import RunningStep
from synod._journal.runtimes import Runtime, run_blocking
from synod._journal.waits import send, wait
from synod._limit_keys import default_key
from synod.durable.errors import CallFailed, CallOutcome
from synod.durable.selection import StartedCall
from synod.errors import InvalidArgumentError
from synod.hooks.registry import around_submissions
from synod.hooks.submissions import with_submit_middleware
from synod.serialization import parse_result


async def call(name: str, given: Any, is_list: bool, journal: Journal, runtime: Runtime) -> Any:
    kind: Kind = "callAll" if is_list else "call"
    name, entry = journal.claim(name, kind)
    if is_list and (not isinstance(given, Iterable) or isinstance(given, str | Mapping)):
        raise journal.fail(f"{name!r} needs a list of jobs, not {type(given).__name__}: for one job, use call")
    jobs = list(given) if is_list else [given]
    if entry is not None and not entry.is_cancelled and len(entry.children) != len(jobs):
        raise journal.fail(
            f"{name!r} was recorded with {len(entry.children)} jobs, but now has {len(jobs)}: "
            "build the list from the payload and the results of steps, or give the new call another name"
        )
    if not jobs:
        return []
    if len(jobs) > limits.MAX_CALLED_JOBS:
        raise journal.fail(f"{name!r} has {len(jobs)} jobs, more than {limits.MAX_CALLED_JOBS}: do more in each job")
    prints = [fingerprints.of_spec(spec) for spec in _checked_specs(name, jobs, is_list, journal)]
    order = _stored_order(entry, prints, journal)
    sent_prints = [prints[index] for index in order]
    write = CallWrite(
        name, [jobs[index] for index in order], is_list, sent_prints, default_limit_key=_default_key(journal)
    )
    latest = entry

    async def send_call() -> Entry:
        # The submit middleware runs only for the write that creates the jobs.
        nonlocal latest
        latest = await _send_call(write, latest, journal, runtime)
        return latest

    ended = await wait(name, kind, entry, send_call, journal, runtime)
    if isinstance(ended, Thrown):
        return ended
    children = dict(zip(order, ended.children, strict=True))
    outcomes = [outcome_of_child(children[index], job) for index, job in enumerate(jobs)]
    if ended.error is not None:
        return journal.throw(ended, CallFailed(ended.error.message, outcomes))
    return [outcome.result for outcome in outcomes] if is_list else outcomes[0].result


async def start(name: str, job: Any, journal: Journal, runtime: Runtime) -> StartedCall[Any] | Thrown:
    name, stored = journal.claim(name, "start")
    prints = [fingerprints.of_spec(spec) for spec in _checked_specs(name, [job], False, journal)]
    _stored_order(stored, prints, journal)
    entry: Entry | None
    if stored is not None and stored.children and stored.children[0].job_id:
        # The entry's state describes the call's outcome, which only a select gives to the handler.
        await journal.replay_turn(stored, runtime)
        entry = stored
    elif (entry := await journal.outcome_of(name, "start", stored, runtime)) is None:
        write = CallWrite(name, [job], False, prints, is_start=True, default_limit_key=_default_key(journal))
        entry = await _send_start(write, stored, journal, runtime)
    elif entry.is_cancelled:
        return journal.throw(entry, journal.clean_up.begin())
    started: StartedCall[Any] = StartedCall(str.__str__(name), entry.children[0].job_id)
    journal.started_calls.add(started, job, is_cancelled=entry.is_cancelled)
    journal.last_result_name = name
    return started


async def _send_start(write: CallWrite, stored: Entry | None, journal: Journal, runtime: Runtime) -> Entry:
    running = RunningStep(write.name, runtime.loop, is_start=True)
    journal.start_step(running)
    try:
        await journal.refuse_skipped_wait(runtime)
        await journal.prepare(runtime)
        running.has_outcome_under_way = True
        return await _send_call(write, stored, journal, runtime)
    finally:
        journal.steps.end(running)


def _default_key(journal: Journal) -> str | None:
    """Called jobs inherit by default, because a job that waits for them is suspended, and holds no place."""
    return default_key(None, by_default=True, job=journal.context)


def _checked_specs(name: str, jobs: Sequence[Any], is_list: bool, journal: Journal) -> list[dict[str, Any]]:
    # A worker's processes import the client only if they use it.
    from synod.client._encode import encode

    try:
        specs = [encode("JobSpec", job, f"jobs[{index}]" if is_list else "") for index, job in enumerate(jobs)]
    except InvalidArgumentError as error:
        raise journal.fail(f"{name!r} has an invalid job: {error}") from None
    if not all("handler" in spec for spec in specs):
        raise journal.fail(f"{name!r} can call only the jobs of handlers and tasks: submit others in a step")
    return specs


def _stored_order(entry: Entry | None, prints: Sequence[str], journal: Journal) -> Sequence[int]:
    """Returns, for each stored child, the index of its job in the present list."""
    if entry is None or entry.is_cancelled or not all(child.fingerprint for child in entry.children):
        return range(len(prints))
    try:
        order, changed = fingerprints.match([child.fingerprint for child in entry.children], prints)
    except fingerprints.NewJob as new:
        raise journal.fail(
            f"{entry.name!r} was recorded without the job at index {new.index}, which would get another job's result: "
            "build the list from the payload and the results of steps"
        ) from None
    if changed:
        journal.context._warn(
            f"{changed} of the {len(prints)} jobs of {entry.name!r} differ in handler, payload or options from the "
            "recorded ones, and get those jobs' results: build jobs from the payload and the results of steps"
        )
    return order


async def _send_call(write: CallWrite, stored: Entry | None, journal: Journal, runtime: Runtime) -> Entry:
    # A worker's processes import the client only if they use it.
    from synod.client._job_id import JobId

    creates_jobs = stored is None or not all(child.job_id for child in stored.children)
    if not creates_jobs or not around_submissions.entries:
        return await send(write, journal, runtime)

    entries: list[Entry] = []

    async def submit_async(_client: None, jobs: Sequence[Any]) -> list[JobId[Any]]:
        entries.append(await send(write._replace(jobs=jobs), journal, runtime))
        return [JobId(child.job_id) for child in entries[0].children]

    def submit_blocking(_client: None, jobs: Sequence[Any]) -> list[JobId[Any]]:
        return run_blocking(submit_async(None, jobs))

    if runtime.loop is None:
        with_submit_middleware(submit_blocking)(None, write.jobs)
    else:
        await with_submit_middleware(submit_async)(None, write.jobs)
    return entries[0]


def outcome_of_child(child: Child, job: Any) -> CallOutcome:
    if child.error is not None:
        return CallOutcome(
            job_id=child.job_id, state=child.state, error_type=child.error.type, message=child.error.message
        )
    if hasattr(job, "decode_result"):
        result = job.decode_result(child.result)
    else:
        result = parse_result(child.result.decode(errors="replace")) if child.result else None
    return CallOutcome(job_id=child.job_id, state=child.state, result=result)
