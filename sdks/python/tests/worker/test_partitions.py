"""Heartbeats through partitions and slow answers, on a virtual clock."""

import asyncio
import logging
import selectors
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager
from typing import Any
from unittest.mock import Mock

import pytest

from synod.worker.core.session import heartbeats
from synod.worker.core.session.connector import CallError
from synod.worker.generated import wire


class VirtualClock(selectors.SelectSelector):
    """Skips the time for which an event loop would wait."""

    now = 0.0

    def select(self, timeout: float | None = None) -> list[Any]:
        self.now += timeout or 0
        return []

    def monotonic(self) -> float:
        return self.now


class Network:
    def __init__(self, loop: asyncio.AbstractEventLoop, addresses: list[str]) -> None:
        self.loop = loop
        self.addresses = addresses
        self.cut_off: list[str] = []
        self.refuses = False
        self.delay_seconds = 0.0
        self.lease_seconds = 0.0
        self.open_streams = 0
        self.acknowledged: list[float] = []
        self.on_stranded = Mock()

    def advance(self, seconds: float) -> None:
        self.loop.run_until_complete(asyncio.sleep(seconds))

    def address_after(self, address: str) -> str:
        return self.addresses[(self.addresses.index(address) + 1) % len(self.addresses)]

    @asynccontextmanager
    async def call(self, address: str, *_: object) -> AsyncIterator[Mock]:
        """A stream that is used during a partition stays silent afterwards too, as it does while TCP backs off."""
        if self.refuses:
            raise CallError("refused")
        answers: asyncio.Queue[wire.HeartbeatResponse] = asyncio.Queue()
        is_stalled = False

        async def write(request: wire.HeartbeatRequest) -> None:
            nonlocal is_stalled
            is_stalled = is_stalled or address in self.cut_off
            if not is_stalled:
                answer = wire.HeartbeatResponse(sequence=request.sequence, leader=wire.Ballot(round=1))
                self.loop.call_later(self.delay_seconds, answers.put_nowait, answer)

        self.open_streams += 1
        try:
            yield Mock(read=answers.get, write=write)
        finally:
            self.open_streams -= 1


@pytest.fixture(params=[["one"], ["one", "two", "three"]])
def network(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> Iterator[Network]:
    clock = VirtualClock()
    loop = asyncio.SelectorEventLoop(clock)
    monkeypatch.setattr(loop, "time", clock.monotonic)
    monkeypatch.setattr(heartbeats, "time", clock)
    network = Network(loop, request.param)
    beats = heartbeats.Heartbeats(
        Mock(call=network.call, addresses=network.addresses, address_after=network.address_after),
        "w",
        1,
        shortest_lease_seconds=lambda: network.lease_seconds,
        on_acknowledged=network.acknowledged.append,
        on_stranded=network.on_stranded,
    )
    beats.session_opened(wire.Welcome(cluster_id="k"), "one")
    task = loop.create_task(beats.run())
    yield network
    task.cancel()
    with pytest.raises(asyncio.CancelledError):
        loop.run_until_complete(task)
    loop.close()
    assert network.open_streams == 0


@pytest.mark.parametrize(("lease_seconds", "timeout_seconds"), [(0, 0.65), (9.3, 2.45), (59.3, 3.15)])
def test_a_lease_is_renewed_within_the_usual_timeout_after_a_partition(
    network: Network, lease_seconds: float, timeout_seconds: float
) -> None:
    network.lease_seconds = lease_seconds
    for partition_seconds in range(2, 30, 3):
        network.cut_off = network.addresses
        network.advance(partition_seconds + 0.001)
        assert network.open_streams <= len(network.addresses) + 1
        network.cut_off = []
        network.acknowledged.clear()
        network.advance(timeout_seconds)
        assert network.acknowledged
        assert network.open_streams == 1


def test_an_answer_that_misses_the_timeout_still_renews_the_lease(network: Network) -> None:
    network.delay_seconds = 6
    network.advance(8.5)
    assert network.acknowledged == pytest.approx([0, 1, 2])
    assert network.open_streams == 1


@pytest.mark.parametrize("network", [["one", "two"]], indirect=True)
def test_a_session_leaves_a_coordinator_that_alone_is_silent(network: Network) -> None:
    network.cut_off = ["one"]
    network.advance(10)
    network.on_stranded.assert_called_once_with("one", "two")


def test_an_outage_is_logged_once_for_each_coordinator(network: Network, caplog: pytest.LogCaptureFixture) -> None:
    network.refuses = True
    with caplog.at_level(logging.DEBUG, "synod.worker"):
        network.advance(10)
    assert caplog.messages == [f"Heartbeats to {address} failed: refused" for address in network.addresses]
