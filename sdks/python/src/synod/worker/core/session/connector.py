"""Opens gRPC calls to coordinators, with the worker's token and TLS files."""

import asyncio
import zlib
from collections.abc import AsyncIterator
from contextlib import aclosing, asynccontextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Generic, TypeVar

import grpc
from google.protobuf.message import DecodeError, Message

from synod._identity import ENDED_TOKEN_REASONS, IdentitySession
from synod._local_cluster import HOST, local_token, without_unused_defaults
from synod.errors import SynodError, UnauthenticatedError, UnavailableError
from synod.worker.core.options import WorkerOptions
from synod.worker.generated import wire

Response = TypeVar("Response", bound=Message)

_MAX_MESSAGE_BYTES = 8 * 1024 * 1024
_SIGN_IN_TRY_SECONDS = 5
_CHANNEL_OPTIONS = [
    ("grpc.max_receive_message_length", _MAX_MESSAGE_BYTES),
    ("grpc.keepalive_time_ms", 3_000),
    ("grpc.keepalive_timeout_ms", 3_000),
    ("grpc.http2.ping_timeout_ms", 3_000),
    ("grpc.http2.max_pings_without_data", 0),
    ("grpc.enable_retries", 0),
    ("grpc.enable_http_proxy", 0),
    ("grpc.service_config_disable_resolution", 1),
    # Each call has a connection of its own, so that heartbeats never queue behind payloads or logs.
    ("grpc.use_local_subchannel_pool", 1),
]


class CallError(Exception):
    """A call to a coordinator has failed."""

    def __init__(self, message: str, code: grpc.StatusCode = grpc.StatusCode.UNAVAILABLE, reason: str = "") -> None:
        super().__init__(message)
        self.code = code
        self.reason = reason

    @property
    def is_permanent(self) -> bool:
        """Whether every other coordinator would give the same answer."""
        return self.reason == "INCARNATION_OUTDATED" or self.code in (
            grpc.StatusCode.INVALID_ARGUMENT,
            grpc.StatusCode.UNAUTHENTICATED,
            grpc.StatusCode.PERMISSION_DENIED,
            grpc.StatusCode.UNIMPLEMENTED,
        )


class Stream(Generic[Response]):
    """A call in progress. One task may read while another writes. Only a read reports that the call has failed."""

    def __init__(self, call: Any, response_type: type[Response]) -> None:
        self._call = call
        self._response_type = response_type

    async def read(self) -> Response:
        if (response := await self.read_or_end()) is None:
            raise CallError("the coordinator ended the call")
        return response

    async def read_or_end(self) -> Response | None:
        """Returns None when the call has ended without an error."""
        try:
            data = await self._call.read()
        except grpc.aio.AioRpcError as error:
            raise _call_error(error) from error
        if not isinstance(data, bytes):
            return None
        try:
            return self._response_type.FromString(data)
        except DecodeError as error:
            raise CallError("the coordinator's message is malformed") from error

    async def write(self, message: Message) -> None:
        with suppress(grpc.aio.AioRpcError, grpc.aio.InternalError, asyncio.InvalidStateError):
            await self._call.write(message.SerializeToString())

    async def end(self) -> None:
        with suppress(grpc.aio.AioRpcError, grpc.aio.InternalError):
            await self._call.done_writing()


@dataclass(frozen=True)
class Channel:
    """A channel to one coordinator. It connects with its first call."""

    address: str
    grpc_channel: grpc.aio.Channel
    local_token: str = field(repr=False)
    """The token of the local cluster that served at the address when the channel was opened, if any."""

    async def aclose(self) -> None:
        await self.grpc_channel.close(None)


class Connector:
    """Knows the coordinators' addresses. Its calls raise `CallError`."""

    def __init__(self, options: WorkerOptions) -> None:
        self.addresses = without_unused_defaults(options.addresses)
        self.signs_in = options.identity_token_file is not None
        self._options = options
        self._uses_local_token = not (options.token or self.signs_in or options.uses_tls)
        self._sign_in_address = self.first_address()
        self._identity: IdentitySession | None = None
        if file := options.identity_token_file:
            self._identity = IdentitySession(repr((self.addresses, file)), file, self)
            self._identity.users.add(self)

    def first_address(self) -> str:
        """Hashing the worker's id spreads the workers over the coordinators."""
        return self.addresses[zlib.crc32(self._options.worker_id.encode()) % len(self.addresses)]

    def address_after(self, address: str) -> str:
        return self.addresses[(self.addresses.index(address) + 1) % len(self.addresses)]

    @asynccontextmanager
    async def call(self, address: str, method: str, response_type: type[Response]) -> AsyncIterator[Stream[Response]]:
        """Starts a streaming call of AgentService, and cancels it at the end of the block."""
        async with (
            aclosing(self.open_channel(address)) as channel,
            self.start(channel, f"AgentService/{method}", response_type) as stream,
        ):
            yield stream

    def open_channel(self, address: str) -> Channel:
        if self._options.uses_tls:
            return Channel(address, grpc.aio.secure_channel(address, self._credentials(), _CHANNEL_OPTIONS), "")
        token = self._local_token(address)
        # gRPC doesn't tell which IP address it has reached, so it must not resolve `localhost` for a local cluster.
        target = f"{HOST}:{address.rpartition(':')[2]}" if token else address
        return Channel(address, grpc.aio.insecure_channel(target, _CHANNEL_OPTIONS), token)

    @asynccontextmanager
    async def start(
        self, channel: Channel, path: str, response_type: type[Response]
    ) -> AsyncIterator[Stream[Response]]:
        """Like `call`, on the caller's channel. `path` is `SERVICE/METHOD`."""
        self._check_is_current(channel)
        token = channel.local_token or await self._token()
        call: Any = channel.grpc_channel.stream_stream(f"/synod.v1.{path}")(metadata=_metadata(token))
        try:
            yield Stream(call, response_type)
        except CallError as error:
            if error.code == grpc.StatusCode.UNAUTHENTICATED:
                self._check_is_current(channel)
            if self._identity is None or error.reason not in ENDED_TOKEN_REASONS:
                raise
            # The caller tries again, and then gets a new session.
            self._identity.refused(token)
            raise CallError(str(error), reason="SESSION_ENDED") from error
        finally:
            call.cancel()

    def exchange(self, identity_token: str, renew: str) -> tuple[str, float]:
        request = wire.ExchangeTokenRequest(identity_token=identity_token, renew=renew)
        session = wire.ExchangeTokenResponse.FromString(
            self._call_sso("ExchangeToken", request.SerializeToString())
        ).session
        return session.token, session.ttl_ms / 1000

    def sign_out(self, token: str) -> None:
        self._call_sso("SignOut", b"", token)

    def _local_token(self, address: str) -> str:
        host, _, port = address.rpartition(":")
        try:
            return local_token(host, int(port)) if self._uses_local_token else ""
        except OSError as error:
            raise CallError(str(error)) from error

    def _check_is_current(self, channel: Channel) -> None:
        """A channel reconnects by itself, so the process at its address may have changed since it was opened."""
        if self._local_token(channel.address) != channel.local_token:
            raise CallError(f"the local cluster at {channel.address} has just started or stopped")

    async def _token(self) -> str:
        if self._identity is None:
            return self._options.token or ""
        try:
            return self._identity.valid_token() or await asyncio.to_thread(self._identity.sign_in)
        except SynodError as error:
            is_refusal = isinstance(error, UnauthenticatedError)
            code = grpc.StatusCode.UNAUTHENTICATED if is_refusal else grpc.StatusCode.UNAVAILABLE
            raise CallError(str(error), code, error.reason) from error

    def _call_sso(self, method: str, request: bytes, token: str = "") -> bytes:
        """Tries each coordinator once. It blocks, and raises `SynodError`, because it serves the session's threads."""
        for _ in self.addresses:
            try:
                with self._open_blocking_channel(self._sign_in_address) as channel:
                    call: Any = channel.unary_unary(f"/synod.v1.SsoService/{method}")
                    return bytes(call(request, timeout=_SIGN_IN_TRY_SECONDS, metadata=_metadata(token)))
            except grpc.RpcError as error:
                failure = _call_error(error)
            except CallError as error:
                failure = error
            if failure.is_permanent or failure.reason == "SESSION_ENDED":
                raise UnauthenticatedError(str(failure), reason=failure.reason)
            self._sign_in_address = self.address_after(self._sign_in_address)
        raise UnavailableError(str(failure), reason=failure.reason)

    def _open_blocking_channel(self, address: str) -> grpc.Channel:
        if self._options.uses_tls:
            return grpc.secure_channel(address, self._credentials(), _CHANNEL_OPTIONS)
        return grpc.insecure_channel(address, _CHANNEL_OPTIONS)

    def _credentials(self) -> grpc.ChannelCredentials:
        """Reads the files for each connection, so that a renewed certificate needs no restart."""
        return grpc.ssl_channel_credentials(
            root_certificates=_read(self._options.tls_ca),
            private_key=_read(self._options.tls_key),
            certificate_chain=_read(self._options.tls_cert),
        )


def _read(path: str | None) -> bytes | None:
    try:
        return Path(path).read_bytes() if path else None
    except OSError as error:
        raise CallError(f"can't read {path}: {error.strerror}") from error


def _metadata(token: str) -> tuple[tuple[str, str], ...]:
    return (("authorization", f"Bearer {token}"),) if token else ()


def _call_error(error: Any) -> CallError:
    """Takes the error of a blocking or an asyncio call."""
    return CallError(error.details() or error.code().name, error.code(), _reason_of(error))


def _reason_of(error: Any) -> str:
    status = dict(tuple(error.trailing_metadata() or ())).get("grpc-status-details-bin")
    if isinstance(status, bytes):
        for detail in wire.Status.FromString(status).details:
            if detail.type_url.endswith("/google.rpc.ErrorInfo"):
                return wire.ErrorInfo.FromString(detail.value).reason
    return ""
