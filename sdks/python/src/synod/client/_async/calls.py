"""Sends requests to the cluster, with retries and failover."""

import hashlib
import math
from collections.abc import AsyncIterator, Callable, Mapping
from dataclasses import replace
from functools import partial
from typing import Any, NamedTuple

from synod._clock import monotonic_seconds
from synod._identity import ENDED_TOKEN_REASONS, IdentitySession
from synod._old_cluster import UPGRADE_ADVICE
from synod._value_limits import MAX_INLINE_PAYLOAD_BYTES
from synod.client._async.exchange import AsyncExchange
from synod.client._async_io import AsyncPool, run_blocking, run_in_parallel, sleep
from synod.client._decode import decode
from synod.client._failover import Coordinators, Failover
from synod.client._http import ConnectError, Response, TransportError
from synod.client._large_payloads import PayloadRefs
from synod.client._problems import json_of
from synod.client._request import LARGE_BODY_BYTES, PATIENT_TRY_SECONDS, Request, value_upload
from synod.client._settings import Settings
from synod.client._stamps import NO_STAMP, Stamps
from synod.client._surplus_payloads import detach_surplus, is_size_refusal
from synod.client._value_batches import batch_upload, batches_of
from synod.client._write import Write
from synod.errors import (
    ClientClosedError,
    DataLossError,
    InvalidArgumentError,
    SynodError,
    UnavailableError,
)
from synod.models import NotKept, ValueRef

_PARALLEL_SMALL_UPLOADS = 16
"""Half of what a coordinator serves for one caller at a time."""

_PARALLEL_BATCHES = 4

_STAMP_REQUEST = Request("GET", "/v1/cluster/stamp")


class _Answer(NamedTuple):
    response: Response
    body: bytes
    url: str


class AsyncCalls:
    """The connections and the failover state that all parts of a client share."""

    def __init__(
        self,
        settings: Settings,
        deadline_seconds: float,
        connect_deadline_seconds: float,
        session: IdentitySession | None = None,
    ) -> None:
        self.settings = settings
        self.deadline_seconds = deadline_seconds
        self.coordinators = Coordinators(settings.endpoints, connect_deadline_seconds)
        self.pool = AsyncPool(settings.endpoints)
        self._stamps = Stamps()
        self._session = session
        if session is not None:
            session.users.add(self)

    async def aclose(self) -> None:
        if self._session is not None:
            self._session.users.discard(self)
        await self.pool.aclose()

    async def token(self) -> str:
        """Return the token for the next try. A failed sign-in raises an error that counts as the try's failure."""
        if self._session is None:
            return self.settings.token
        try:
            return self._session.valid_token() or await run_blocking(self._session.sign_in)
        except UnavailableError as error:
            if error.reason not in ("UNREACHABLE", "OUT_OF_DESCRIPTORS"):
                raise
            raise ConnectError("the sign-in got no answer") from error

    def note_refusal(self, error: SynodError, token: str) -> SynodError:
        """Return the error of a try that sent `token`. If its session has ended, the call goes on with a new one."""
        if self._session is None or error.reason not in ENDED_TOKEN_REASONS:
            return error
        self._session.refused(token)
        return UnavailableError(str(error), reason="SESSION_ENDED")

    async def send(self, request: Request, deadline_seconds: float | None = None) -> dict[str, Any]:
        """Try the request until a coordinator serves it, and return the response's JSON.

        `deadline_seconds` limits the whole call. The client's default deadline doesn't count the time spent waiting
        behind calls that succeed, so that a large burst of calls doesn't fail on a healthy cluster.

        The request's large payloads are uploaded first, each with a deadline of its own. If the cluster refuses the
        request for its size, further payloads are uploaded, and the request is sent again.

        A write takes effect at most once, and never after this call has ended, unless its error has
        `may_have_taken_effect`.
        """
        write = Write(request, self._stamps) if request.is_write else None
        try:
            return await self._send(request, write, deadline_seconds)
        except SynodError as error:
            if write is None or not write.may_have_taken_effect:
                raise
            raise write.unknown_outcome_error(error) from None

    async def _send(self, request: Request, write: Write | None, deadline_seconds: float | None) -> dict[str, Any]:
        refs = PayloadRefs()
        refusal: SynodError | None = None
        while True:
            uploaded = len(refs.hashes)
            content = request.encode_body(refs)
            if refs.hashes and not request.is_dry_run:
                await self._upload_payloads(list(refs.hashes)[uploaded:], refs, refusal)
            started_at = monotonic_seconds()
            turn_seconds = math.inf if deadline_seconds is None else deadline_seconds
            is_large = request.body is not None and len(content) >= LARGE_BODY_BYTES
            if is_large:
                request = request.allow_for_size(len(content), deadline_seconds or self.deadline_seconds)
            async with self.pool.turn(turn_seconds, is_long_poll=request.hold_seconds > 0, is_large=is_large):
                if deadline_seconds is None:
                    ends_at = max(started_at, self.coordinators.last_success_at) + self.deadline_seconds
                else:
                    ends_at = started_at + deadline_seconds
                failover = Failover(self.coordinators, request, ends_at - monotonic_seconds(), write)
                while True:
                    self.check_open()
                    try:
                        answer = await self._try(request, content, failover, write)
                    except TransportError as failure:
                        pause_seconds = failover.failed(failure)
                    except SynodError as failure:
                        if is_size_refusal(failure) and detach_surplus(request.specs):
                            refusal = failure
                            break
                        pause_seconds = failover.failed(failure)
                    else:
                        failover.succeeded()
                        return answer
                    await sleep(pause_seconds)

    async def send_patiently(self, request: Request) -> dict[str, Any]:
        """Like `send`, but wait longer for a slow coordinator before the request is repeated."""
        patient_seconds = min(PATIENT_TRY_SECONDS, self.deadline_seconds / 3)
        return await self.send(replace(request, min_try_seconds=max(request.min_try_seconds, patient_seconds)))

    async def send_once(self, request: Request) -> dict[str, Any]:
        """Send a write that would do harm if its caller repeated it. A cheap read first finds a serving coordinator."""
        await self.send(Request("GET", "/v1/schedules", query={"pageSize": 1}))
        return await self.send_patiently(replace(request, is_repeatable=False))

    async def upload_value(self, data: bytes, sha256: str | None = None) -> ValueRef:
        """Put a value into the value store. `sha256` is its hash, if the caller knows that."""
        ref = decode(ValueRef, await self.send(value_upload(data)))
        if ref["sha256"] != (sha256 or hashlib.sha256(data).hexdigest()):
            message = "the value was changed on its way to the cluster: check the proxies in between"
            raise DataLossError(message, reason="VALUE_DAMAGED")
        return ref

    async def paginate(
        self, request: Request, key: str, on_not_kept: Callable[[NotKept], object] | None = None
    ) -> AsyncIterator[dict[str, Any]]:
        """Yield the items under `key` of every page."""
        while True:
            page = await self.send(request)
            if on_not_kept is not None and page.get("notKept"):
                on_not_kept(decode(NotKept, page["notKept"]))
            for item in page[key]:
                yield item
            if not page["nextPageToken"]:
                return
            request = replace(request, query={**request.query, "pageToken": page["nextPageToken"]})

    async def whole_list(self, request: Request, key: str) -> list[dict[str, Any]]:
        """Return a list whose pages are optional. One response is faster, so pages are the second choice."""
        try:
            return list((await self.send(request))[key])
        except SynodError as error:
            if error.reason != "MESSAGE_TOO_LARGE":
                raise
        paged = replace(request, query={**request.query, "pageSize": 1_000})
        return [item async for item in self.paginate(paged, key)]

    def check_open(self) -> None:
        if self.pool.is_closed:
            raise ClientClosedError("this client is closed: create a new one")

    async def _upload_payloads(self, payloads: list[bytes], refs: PayloadRefs, refusal: SynodError | None) -> None:
        upload = partial(self._upload_payload, refs=refs, refusal=refusal)
        small = []
        for payload in payloads:
            if len(payload) > MAX_INLINE_PAYLOAD_BYTES:
                await upload(payload)
            else:
                small.append(payload)
        left_over: list[bytes] = []

        async def upload_batch(batch: list[bytes]) -> None:
            if len(batch) == 1 or not await self._upload_batch(batch):
                left_over.extend(batch)

        await run_in_parallel(upload_batch, batches_of(small), _PARALLEL_BATCHES)
        await run_in_parallel(upload, left_over, _PARALLEL_SMALL_UPLOADS)

    async def _upload_batch(self, payloads: list[bytes]) -> bool:
        """Return False if the cluster has no store, or a proxy takes no batch of this size. Single uploads follow."""
        try:
            await self.send(batch_upload(payloads))
        except SynodError as error:
            if is_size_refusal(error) or error.reason == "NO_VALUE_STORE":
                return False
            error.args = (f"the payloads of these jobs need the value store: {error}",)
            raise
        return True

    async def _upload_payload(self, payload: bytes, refs: PayloadRefs, refusal: SynodError | None) -> None:
        """`refusal` is the cluster's answer to the request while this payload was inline."""
        try:
            await self.upload_value(payload, refs.hashes[payload])
        except SynodError as error:
            message = f"a payload of {len(payload)} bytes needs the value store: {error}"
            if error.reason != "NO_VALUE_STORE":
                error.args = (message,)
                raise
            # For such a cluster, the payload or its request is simply too large.
            if not refs.has_surplus:
                raise InvalidArgumentError(message, reason=error.reason) from None
            refusal = refusal or InvalidArgumentError(
                "The jobs are too large for one request: send less at a time.", reason="REQUEST_TOO_LARGE"
            )
            refusal.args = (f"{refusal} Their payloads wouldn't count if the coordinators had a --value-store.",)
            raise refusal from None

    async def _try(self, request: Request, content: bytes, failover: Failover, write: Write | None) -> dict[str, Any]:
        token = await self.token()
        if write is None:
            return self._json_of(await self._exchange(request, content, failover, token), token)
        if write.takes_new_stamp:
            write.stamp = self._stamps.take() or await self._fetch_stamp(failover, token)
        try:
            answer = await self._exchange(request, content, failover, token, write.headers)
            return self._json_of(answer, token)
        except (TransportError, SynodError) as failure:
            write.try_failed(failure)
            raise

    async def _fetch_stamp(self, failover: Failover, token: str) -> str:
        """Every write starts here, so a cluster that could apply it twice never gets it."""
        answer = await self._exchange(_STAMP_REQUEST, b"", failover, token)
        stamp: str = self._json_of(answer, token)["stamp"]
        if stamp == NO_STAMP:
            # The error is temporary, because a new cluster raises its feature level a moment after its start.
            raise UnavailableError(UPGRADE_ADVICE, reason="FEATURE_LEVEL_TOO_LOW")
        self._stamps.keep(stamp)
        self.coordinators.has_answered = True
        return stamp

    async def _exchange(
        self,
        request: Request,
        content: bytes,
        failover: Failover,
        token: str,
        identity: Mapping[str, str] | None = None,
    ) -> _Answer:
        endpoint = failover.endpoint
        outgoing = request.build(endpoint, token, failover.try_seconds, content, identity)
        connection = await self.pool.acquire(endpoint, outgoing.send_seconds)
        try:
            exchange = AsyncExchange(connection, outgoing)
            await exchange.start()
            body = await exchange.read_body()
        except BaseException:
            await connection.aclose()
            raise
        if exchange.response.keeps_connection:
            await self.pool.release(connection)
        else:
            await connection.aclose()
        return _Answer(exchange.response, body, endpoint.url)

    def _json_of(self, answer: _Answer, token: str) -> dict[str, Any]:
        try:
            return json_of(answer.response, answer.body, answer.url)
        except SynodError as error:
            raise self.note_refusal(error, token) from None
