"""Downloads values from the cluster's value store."""

import hashlib
import math
from collections.abc import AsyncGenerator
from contextlib import aclosing
from dataclasses import replace

from synod.client._async.calls import AsyncCalls
from synod.client._async.exchange import AsyncExchange
from synod.client._async_io import sleep
from synod.client._failover import Failover
from synod.client._http import TransportError
from synod.client._problems import error_of_response
from synod.client._request import Request, value_download
from synod.client._unloaded_results import UnloadedAttempt, expired_error, with_result
from synod.errors import DataLossError, SynodError, UnavailableError
from synod.models import Job, ValueRef

_MAX_BREAKS = 3
"""How often a download may break off without having got further, for each coordinator."""


async def download(
    calls: AsyncCalls, request: Request, ref: ValueRef, deadline_seconds: float
) -> AsyncGenerator[bytes, None]:
    """Yield each byte of a value once, and check them all at the end. The deadline applies to each outage."""
    failover = Failover(calls.coordinators, request, deadline_seconds)
    digest = hashlib.sha256()
    yielded_bytes = 0
    breaks = 0
    while True:
        calls.check_open()
        received_bytes = 0
        try:
            async with aclosing(_receive(calls, request, failover)) as chunks:
                async for chunk in chunks:
                    # After a failover, the value starts again.
                    unseen = chunk[max(0, yielded_bytes - received_bytes) :]
                    received_bytes += len(chunk)
                    if unseen:
                        digest.update(unseen)
                        yielded_bytes = received_bytes
                        breaks = 0
                        yield unseen
                        failover.restart()
            break
        except (SynodError, TransportError) as failure:
            breaks += received_bytes > 0
            if breaks > _MAX_BREAKS * len(calls.coordinators.endpoints):
                message = f"the download of the value {ref['sha256']} keeps breaking off: see the coordinators' logs"
                raise UnavailableError(message, reason="VALUE_STORE_UNAVAILABLE") from failure
            pause_seconds = failover.failed(failure)
        await sleep(pause_seconds)
    if digest.hexdigest() != ref["sha256"]:
        message = f"the value {ref['sha256']} is damaged: what has arrived has another hash"
        raise DataLossError(message, reason="VALUE_DAMAGED")


async def load_result(calls: AsyncCalls, job: Job, deadline_seconds: float) -> Job:
    """Fill in the stored result of the job's last attempt. If it can't be had, reading it raises the cause."""
    attempt = job.attempts[-1] if job.attempts else None
    if not isinstance(attempt, UnloadedAttempt) or attempt.result_ref is None:
        return job
    outcome: bytes | SynodError
    try:
        outcome = await _read(calls, job.job_id, attempt.result_ref, deadline_seconds)
    except SynodError as error:
        error.args = (f"the result of job {job.job_id} can't be read: {error}",)
        outcome = error
    return replace(job, attempts=[*job.attempts[:-1], with_result(attempt, outcome)])


async def _read(calls: AsyncCalls, job_id: str, ref: ValueRef, deadline_seconds: float) -> bytes:
    if ref.get("expired"):
        raise expired_error(ref)
    # A download may take as long as a long poll, and must not delay other calls either.
    async with calls.pool.turn(math.inf, is_long_poll=True):
        request = value_download(ref, job_id, None)
        return b"".join([chunk async for chunk in download(calls, request, ref, deadline_seconds)])


async def _receive(calls: AsyncCalls, request: Request, failover: Failover) -> AsyncGenerator[bytes, None]:
    endpoint = failover.endpoint
    token = await calls.token()
    outgoing = request.build(endpoint, token, failover.try_seconds)
    connection = await calls.pool.acquire(endpoint, outgoing.send_seconds)
    exchange = AsyncExchange(connection, outgoing)
    try:
        await exchange.start()
        if exchange.response.status != 200:
            error = error_of_response(exchange.response, await exchange.read_body(), endpoint.url)
            raise calls.note_refusal(error, token)
        failover.succeeded()
        while chunk := await exchange.read_chunk():
            yield chunk
    finally:
        if exchange.response.keeps_connection:
            await calls.pool.release(connection)
        else:
            await connection.aclose()
