"""Streams the values of attempts to and from any coordinator."""

import asyncio
import hashlib
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import asynccontextmanager
from typing import Any, NamedTuple, TypeVar

import grpc

from synod._journal.entries import ProblemKind, ValueProblem, ValueRef
from synod.worker.core.session.connector import CallError, Channel, Connector, Response, Stream
from synod.worker.core.tasks import race
from synod.worker.core.values.value import Value
from synod.worker.generated import wire

Result = TypeVar("Result")

_MAX_CALLS = 8
# A call that makes no progress for this long is tried at another coordinator.
_STALL_SECONDS = 60
# How long the coordinators are tried while none of them says anything about the store. This covers an election.
_CLUSTER_PATIENCE_SECONDS = 10
_ROUND_PAUSE_SECONDS = 0.5
# A firewall may silently drop a connection that has been idle for longer.
_MAX_IDLE_SECONDS = 5

_KINDS_BY_REASON: dict[str, ProblemKind] = {
    "VALUE_MISSING": "valueMissing",
    "VALUE_DAMAGED": "valueDamaged",
    "VALUE_EXPIRED": "valueExpired",
    "VALUE_STORE_UNAVAILABLE": "unavailable",
    "VALUE_BUDGET_EXCEEDED": "unavailable",
    "NO_VALUE_STORE": "unavailable",
}


class _IdleChannel(NamedTuple):
    channel: Channel
    since: float


class ValueService:
    """A connection carries one transfer at a time, and never a session or heartbeats."""

    def __init__(self, connector: Connector, worker_id: str) -> None:
        self._connector = connector
        self._worker_id = worker_id
        self._preferred = connector.first_address()
        self._turns = asyncio.Semaphore(_MAX_CALLS)
        self._idle: list[_IdleChannel] = []

    async def download(self, attempt: wire.AttemptRef, ref: ValueRef) -> Value | ValueProblem:
        request = wire.DownloadAttemptValueRequest(worker_id=self._worker_id, attempt=attempt, sha256=ref.sha256)

        async def download_from(address: str) -> Value:
            chunks: list[bytes] = []
            digest = hashlib.sha256()
            async with self._call(address, "DownloadAttemptValue", wire.DownloadAttemptValueResponse) as stream:
                await _unless_stalled(stream.write(request))
                await _unless_stalled(stream.end())
                while (response := await _unless_stalled(stream.read_or_end())) is not None:
                    chunks.append(response.data)
                    digest.update(chunks[-1])
            if digest.hexdigest() != ref.sha256:
                raise CallError("what has arrived has another hash", grpc.StatusCode.DATA_LOSS, "VALUE_DAMAGED")
            return Value(ref.sha256, chunks)

        return await self._with_failover(download_from)

    async def upload(self, attempt: wire.AttemptRef, value: Value) -> ValueProblem | None:
        header = wire.UploadAttemptValueRequest(
            worker_id=self._worker_id, attempt=attempt, size_bytes=value.size_bytes, value_sizes=value.value_sizes
        )

        async def send(stream: Stream[wire.UploadAttemptValueResponse]) -> None:
            await _unless_stalled(stream.write(header))
            for chunk in value.chunks:
                await _unless_stalled(stream.write(wire.UploadAttemptValueRequest(data=chunk)))
            await _unless_stalled(stream.end())
            # The coordinator's answer ends this wait.
            await _unless_stalled(asyncio.Future())

        async def receive(stream: Stream[wire.UploadAttemptValueResponse]) -> None:
            response = await stream.read()
            if response.sha256 != value.sha256:
                raise CallError("the value was changed on its way to the coordinator")
            await stream.read_or_end()

        async def upload_to(address: str) -> None:
            async with self._call(address, "UploadAttemptValue", wire.UploadAttemptValueResponse) as stream:
                await race(receive(stream), send(stream))

        return await self._with_failover(upload_to)

    async def close(self) -> None:
        while self._idle:
            await self._idle.pop().channel.aclose()

    async def _with_failover(self, transfer: Callable[[str], Awaitable[Result]]) -> Result | ValueProblem:
        """Even a missing value is asked of all coordinators, because the fault may lie with the host of one."""
        gives_up_at = time.monotonic() + _CLUSTER_PATIENCE_SECONDS
        while True:
            errors: list[CallError] = []
            async with self._turns:
                address = self._preferred
                for _ in self._connector.addresses:
                    try:
                        result = await transfer(address)
                    except CallError as error:
                        errors.append(error)
                        address = self._connector.address_after(address)
                    else:
                        self._preferred = address
                        return result
            if problem := _decisive_problem(errors):
                return problem
            if time.monotonic() >= gives_up_at:
                # A coordinator that lags may not know the attempt yet, so this refusal counts only when it lasts.
                refusal = next((error for error in errors if error.reason == "ATTEMPT_NOT_HELD"), None)
                return ValueProblem("notHeld" if refusal else "unavailable", str(refusal or errors[0]))
            await asyncio.sleep(_ROUND_PAUSE_SECONDS)

    @asynccontextmanager
    async def _call(self, address: str, method: str, response_type: type[Response]) -> AsyncIterator[Stream[Response]]:
        """Keeps the connection of a successful call, because a replay reads hundreds of values in a row."""
        channel = await self._take_channel(address)
        try:
            async with self._connector.start(channel, f"ValueService/{method}", response_type) as stream:
                yield stream
        except BaseException:
            await channel.aclose()
            raise
        self._idle.append(_IdleChannel(channel, time.monotonic()))

    async def _take_channel(self, address: str) -> Channel:
        while self._idle:
            idle = self._idle.pop()
            if idle.channel.address == address and time.monotonic() - idle.since < _MAX_IDLE_SECONDS:
                return idle.channel
            await idle.channel.aclose()
        return self._connector.open_channel(address)


def _decisive_problem(errors: Sequence[CallError]) -> ValueProblem | None:
    """Returns what the coordinators have said about the value, or else about the store."""
    problems = [ValueProblem(_KINDS_BY_REASON[it.reason], str(it)) for it in errors if it.reason in _KINDS_BY_REASON]
    return min(problems, key=lambda problem: not problem.is_final, default=None)


async def _unless_stalled(awaitable: Awaitable[Any]) -> Any:
    # Before Python 3.12, `asyncio.wait_for` can swallow the cancellation of its caller.
    task = asyncio.ensure_future(awaitable)
    try:
        done, _ = await asyncio.wait([task], timeout=_STALL_SECONDS)
    finally:
        task.cancel()
    if not done:
        raise CallError(f"the transfer made no progress for {_STALL_SECONDS} s")
    return task.result()
