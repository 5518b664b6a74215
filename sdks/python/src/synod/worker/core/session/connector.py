"""Opens gRPC calls to coordinators, with the worker's token and TLS files."""

import asyncio
import zlib
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager, suppress
from pathlib import Path
from typing import Any, Generic, TypeVar

import grpc
from google.protobuf.message import DecodeError, Message

from synod.worker.core.options import WorkerOptions
from synod.worker.generated import wire

Response = TypeVar("Response", bound=Message)

_MAX_MESSAGE_BYTES = 8 * 1024 * 1024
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
            raise CallError(error.details() or error.code().name, error.code(), _reason_of(error)) from error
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


class Connector:
    """Knows the coordinators' addresses. Its calls raise `CallError`."""

    def __init__(self, options: WorkerOptions) -> None:
        self.addresses = options.addresses
        self._options = options
        self._metadata = (("authorization", f"Bearer {options.token}"),) if options.token else ()

    def first_address(self) -> str:
        """Hashing the worker's id spreads the workers over the coordinators."""
        return self.addresses[zlib.crc32(self._options.worker_id.encode()) % len(self.addresses)]

    def address_after(self, address: str) -> str:
        return self.addresses[(self.addresses.index(address) + 1) % len(self.addresses)]

    @asynccontextmanager
    async def call(self, address: str, method: str, response_type: type[Response]) -> AsyncIterator[Stream[Response]]:
        """Starts a streaming call of AgentService, and cancels it at the end of the block."""
        async with self.open_channel(address) as channel:
            with self.start(channel, f"AgentService/{method}", response_type) as stream:
                yield stream

    def open_channel(self, address: str) -> grpc.aio.Channel:
        if self._options.uses_tls:
            return grpc.aio.secure_channel(address, self._credentials(), _CHANNEL_OPTIONS)
        return grpc.aio.insecure_channel(address, _CHANNEL_OPTIONS)

    @contextmanager
    def start(self, channel: grpc.aio.Channel, path: str, response_type: type[Response]) -> Iterator[Stream[Response]]:
        """Like `call`, on the caller's channel. `path` is `SERVICE/METHOD`."""
        call: Any = channel.stream_stream(f"/synod.v1.{path}")(metadata=self._metadata)
        try:
            yield Stream(call, response_type)
        finally:
            call.cancel()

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


def _reason_of(error: grpc.aio.AioRpcError) -> str:
    trailers = error.trailing_metadata()
    status = trailers.get("grpc-status-details-bin") if trailers else None
    if isinstance(status, bytes):
        for detail in wire.Status.FromString(status).details:
            if detail.type_url.endswith("/google.rpc.ErrorInfo"):
                return wire.ErrorInfo.FromString(detail.value).reason
    return ""
