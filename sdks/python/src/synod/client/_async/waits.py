"""Waits for jobs to finish, and collects their results."""

import math
from collections.abc import AsyncIterator, Callable
from contextlib import suppress
from datetime import timedelta
from typing import Any, Protocol

from synod import _wait_observer
from synod._clock import monotonic_seconds
from synod._masked_results import masked_result_error
from synod.client._async.calls import AsyncCalls
from synod.client._async_io import sleep
from synod.client._decode import decode
from synod.client._encode import encode_query, to_seconds
from synod.client._foreign_response import is_temporary_proxy_error
from synod.client._job_id import ResultDecoder
from synod.client._request import Request, path_of
from synod.errors import (
    JobFailedError,
    NotFoundError,
    ResourceExhaustedError,
    SynodError,
    UnavailableError,
    WaitTimeoutError,
)
from synod.models import Job

ListJobs = Callable[..., AsyncIterator[Job]]
"""A client's method `list`."""


class LoadResult(Protocol):
    async def __call__(self, job: Job) -> Job:
        """Return a listed job with its stored result."""


_FINAL_STATES = frozenset({"succeeded", "failed", "cancelled", "expired"})

_LONG_POLL_SECONDS = 2.0
"""How long a coordinator holds a request for an unfinished job. A longer poll would notice a hung coordinator later."""
_LAST_READ_SECONDS = 2.0
"""The deadline of the read that is made when a wait's timeout has passed."""
_LONG_WAIT_SECONDS = 0.5
"""A worker is not told of a shorter wait."""


def timeout_seconds_of(timeout: timedelta | None) -> float:
    return math.inf if timeout is None else to_seconds(timeout, "timeout")


async def wait_for_job(calls: AsyncCalls, job_id: str, timeout_seconds: float) -> Job:
    """Return the job once it has finished. Only the timeout limits how long an outage may last."""
    read = Request("GET", path_of("jobs", job_id))
    started_at = monotonic_seconds()
    ends_at = started_at + timeout_seconds
    message = f"job {job_id} has not finished within {timeout_seconds:g} s, and is not cancelled"

    while (seconds_left := ends_at - monotonic_seconds()) > 0:
        try:
            job = await calls.send(_long_poll(read.path, seconds_left), seconds_left)
        except SynodError as error:
            if is_temporary_proxy_error(error):
                # The timeout has passed, or the proxy has asked for no more requests until after it.
                await sleep(max(0, ends_at - monotonic_seconds()))
                raise WaitTimeoutError(f"{message}: {error}", job_id=job_id) from error
            if not isinstance(error, UnavailableError) or monotonic_seconds() < ends_at:
                raise
        else:
            if job.get("state") in _FINAL_STATES:
                return decode(Job, job)
            await _report_wait(calls, job, monotonic_seconds() - started_at)

    # The timeout may have passed before any long poll had its turn, although the job has finished.
    try:
        job = await calls.send(read, _LAST_READ_SECONDS)
    except (UnavailableError, ResourceExhaustedError) as error:
        raise WaitTimeoutError(message, job_id=job_id) from error
    if job.get("state") not in _FINAL_STATES:
        raise WaitTimeoutError(message, job_id=job_id)
    return decode(Job, job)


async def result_of(list_jobs: ListJobs, load_result: LoadResult, job: Job, decoder: ResultDecoder) -> Any:
    """Return the result of a finished job, or raise `JobFailedError`."""
    if not job.skipped and job.state != "succeeded":
        raise JobFailedError(job, await _failed_child(list_jobs, job))
    return await _collect(list_jobs, load_result, job, decoder)


async def _report_wait(calls: AsyncCalls, job: dict[str, Any], waited_seconds: float) -> None:
    """Tell the worker, if this is a handler's process, that the wait for this unfinished job goes on."""
    if _wait_observer.observer is None or waited_seconds < _LONG_WAIT_SECONDS:
        return
    # The wait's own requests raise any error that matters to the handler.
    with suppress(SynodError):
        _wait_observer.observer(await _find_held_up(calls, decode(Job, job)), waited_seconds)


async def _find_held_up(calls: AsyncCalls, job: Job) -> list[Job]:
    if job.state in ("ready", "assigned") or job.wait_reason == "uniqueKey":
        return [job]
    if job.state != "running" or job.parts is None:
        return []
    # One page is enough, because the search is repeated for as long as the wait lasts.
    query = encode_query(
        "ListOptions", {"parent": job.job_id, "states": ["ready", "assigned", "running"], "view": "summary"}
    )
    page = await calls.send(Request("GET", "/v1/jobs", query=query), _LAST_READ_SECONDS)
    found: list[Job] = []
    for child in page["jobs"]:
        found += await _find_held_up(calls, decode(Job, child))
    return found


def _long_poll(path: str, seconds_left: float) -> Request:
    hold_seconds = min(_LONG_POLL_SECONDS, seconds_left)
    return Request("GET", path, query={"wait": f"{math.ceil(hold_seconds * 1000)}ms"}, hold_seconds=hold_seconds)


async def _collect(list_jobs: ListJobs, load_result: LoadResult, job: Job, decoder: ResultDecoder) -> Any:
    if job.skipped or job.state != "succeeded":
        return None
    if job.awaited_run is not None and job.awaited_run.result is not None:
        return decoder.decode(job.awaited_run.result.encode())
    if job.signal is not None:
        return decoder.decode(job.signal.data.encode())
    if job.attempts_not_kept:
        message = f"job {job.job_id} has succeeded, but its result was deleted or is no longer kept"
        raise NotFoundError(message, reason="JOB_UNKNOWN")
    if job.attempts and job.attempts[-1].result_masked:
        raise masked_result_error(f"job {job.job_id}")
    if job.parts is None:
        return decoder.decode(job.attempts[-1].result) if job.attempts else None

    children = list_jobs(parent=job.job_id)
    if not job.parts.steps:
        of_item = decoder.for_item()
        return [await _collect(list_jobs, load_result, await load_result(child), of_item) async for child in children]
    # A nested workflow may name the step whose result it returns. The results of its other steps are not read then.
    returned = job.spec.get("workflow", {}).get("result")
    results = dict.fromkeys(step.name for step in job.parts.steps)
    async for child in children:
        name = child.part or ""
        if not returned or name == returned:
            results[name] = await _collect(list_jobs, load_result, await load_result(child), decoder.for_step(name))
    return results[returned] if returned else decoder.combine(results)


async def _failed_child(list_jobs: ListJobs, job: Job) -> Job | None:
    """Find a failed step or task, whose traceback explains why its workflow or array failed."""
    if job.parts is None or job.state != "failed":
        return None
    allowed = {step.name for step in job.parts.steps if step.allowed_failures}
    async for child in list_jobs(parent=job.job_id, states=["failed"]):
        if child.part not in allowed:
            return await _failed_child(list_jobs, child) or child
    return None
