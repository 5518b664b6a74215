"""A worker's timeouts grow until a slow coordinator's answers arrive in time."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from unittest.mock import Mock

import grpc
import pytest

from synod.worker.core.session import heartbeats, session
from synod.worker.core.session.connector import Connector
from synod.worker.core.session.outbox import Outbox
from synod.worker.core.tasks import race
from synod.worker.generated import wire

HANG_LIMIT_SECONDS = 60


async def welcome_only_the_patient(requests: AsyncIterator[bytes], _context: object) -> AsyncIterator[bytes]:
    async for request in requests:
        if wire.SessionRequest.FromString(request).hello.welcome_timeout_ms > 1000:
            yield wire.SessionResponse(welcome=wire.Welcome(cluster_id="k")).SerializeToString()


async def acknowledge_slowly(requests: AsyncIterator[bytes], _context: object) -> AsyncIterator[bytes]:
    async for request in requests:
        await asyncio.sleep(0.8)
        sequence = wire.HeartbeatRequest.FromString(request).sequence
        yield wire.HeartbeatResponse(sequence=sequence, leader=wire.Ballot(round=1)).SerializeToString()


@asynccontextmanager
async def slow_coordinator() -> AsyncIterator[Connector]:
    methods: dict[str, grpc.RpcMethodHandler[bytes, bytes]] = {
        "Session": grpc.stream_stream_rpc_method_handler(welcome_only_the_patient),
        "Heartbeat": grpc.stream_stream_rpc_method_handler(acknowledge_slowly),
    }
    server = grpc.aio.server(handlers=[grpc.method_handlers_generic_handler("synod.v1.AgentService", methods)])
    port = server.add_insecure_port("127.0.0.1:0")
    await server.start()
    try:
        yield Connector(
            Mock(addresses=[f"127.0.0.1:{port}"], worker_id="w", token="", identity_token_file=None, uses_tls=False)
        )
    finally:
        await server.stop(None)


def test_a_worker_waits_longer_for_its_welcome_after_a_timeout(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(session, "_WELCOME_TIMEOUTS_SECONDS", (1, HANG_LIMIT_SECONDS))

    async def count_sessions_until_welcomed() -> int:
        welcomed = asyncio.Event()
        owner = Mock(hello=Mock(side_effect=wire.Hello), welcomed=lambda *_: welcomed.set())
        async with slow_coordinator() as connector:
            await race(session.Session(connector, Outbox(), owner).run(), welcomed.wait())
        return int(owner.hello.call_count)

    assert asyncio.run(asyncio.wait_for(count_sessions_until_welcomed(), HANG_LIMIT_SECONDS)) == 2


def test_a_heartbeat_counts_although_every_answer_misses_the_usual_timeout() -> None:
    async def is_acknowledged() -> bool:
        acknowledged = asyncio.Event()
        async with slow_coordinator() as connector:
            beats = heartbeats.Heartbeats(
                connector,
                "w",
                1,
                shortest_lease_seconds=lambda: 0,
                on_acknowledged=lambda _: acknowledged.set(),
                on_stranded=Mock(),
            )
            beats.session_opened(wire.Welcome(cluster_id="k"), connector.first_address())
            await race(beats.run(), acknowledged.wait())
        return acknowledged.is_set()

    assert asyncio.run(asyncio.wait_for(is_acknowledged(), HANG_LIMIT_SECONDS))
