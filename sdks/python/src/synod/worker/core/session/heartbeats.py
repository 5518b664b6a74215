"""Renews the lease, and detects a coordinator that is cut off from the cluster."""

import asyncio
import logging
import time
from collections.abc import Callable

from synod.worker.core.session.connector import CallError, Connector, Stream
from synod.worker.core.tasks import race
from synod.worker.generated import wire

_logger = logging.getLogger("synod.worker")

_DEFAULT_INTERVAL_MS = 1_000
_REOPEN_SECONDS = 0.2
_CHECK_INTERVAL_SECONDS = 0.1
_MIN_TIMEOUT_SECONDS = 0.5
_MAX_TIMEOUT_SECONDS = 8.0
_TIMEOUT_SHRINKAGE = 0.75
_TIMEOUT_INTERVALS = 3
# After a timeout, the worker needs the rest of the lease to get an answer from another coordinator.
_TIMEOUT_LEASE_FRACTION = 0.25


class Heartbeats:
    """Sends heartbeats to the session's coordinator, and to the others while that coordinator doesn't answer."""

    def __init__(
        self,
        connector: Connector,
        worker_id: str,
        incarnation: int,
        *,
        shortest_lease_seconds: Callable[[], float],
        on_acknowledged: Callable[[float], None],
        on_stranded: Callable[[str, str], None],
    ) -> None:
        """`on_acknowledged` gets the time of sending. `on_stranded` gets a silent and an answering address."""
        self._connector = connector
        self._request = wire.HeartbeatRequest(worker_id=worker_id, incarnation=incarnation)
        self._shortest_lease_seconds = shortest_lease_seconds
        self._on_acknowledged = on_acknowledged
        self._on_stranded = on_stranded
        self._interval_seconds = _DEFAULT_INTERVAL_MS / 1000
        self._highest_ballot = (0, 0, "")
        self._timeouts_in_a_row = 0
        self._grown_timeout_seconds = 0.0
        """The timeout that slow answers call for. It applies if it exceeds the usual one."""
        self._session_address = connector.first_address()
        self._session_opened = asyncio.Event()

    def session_opened(self, welcome: wire.Welcome, address: str) -> None:
        if welcome.cluster_id != self._request.cluster_id:
            # Ballots start over in a cluster that was restored from a backup.
            self._highest_ballot = (0, 0, "")
            self._request.cluster_id = welcome.cluster_id
        self._interval_seconds = (welcome.heartbeat_interval_ms or _DEFAULT_INTERVAL_MS) / 1000
        self._session_address = address
        self._session_opened.set()

    async def run(self) -> None:
        await self._session_opened.wait()
        while True:
            self._session_opened.clear()
            await race(self._follow(self._session_address), self._session_opened.wait())

    async def _follow(self, home: str) -> None:
        while True:
            await self._connect(home, once=False)
            other = self._connector.address_after(home)
            while not await self._connect(other, once=True):
                other = self._connector.address_after(other)
            # The first failure may only mean that the cluster had no leader. A second failure, between two answers of
            # another coordinator, shows that the session's coordinator is at fault.
            if other != home and not await self._connect(home, once=True) and await self._connect(other, once=True):
                self._on_stranded(home, other)
                home = other

    async def _connect(self, address: str, *, once: bool) -> bool:
        """Sends heartbeats until one fails, and returns False. With `once`, returns True at the first answer."""
        opened_at = time.monotonic()
        unanswered: dict[int, float] = {}
        try:
            async with self._connector.call(address, "Heartbeat", wire.HeartbeatResponse) as stream:
                await race(
                    self._receive(stream, unanswered, once), self._send(stream, unanswered), self._time_out(unanswered)
                )
        except CallError as error:
            _logger.debug("Heartbeats to %s failed: %s", address, error)
            await asyncio.sleep(opened_at + _REOPEN_SECONDS - time.monotonic())
            return False
        return True

    async def _send(self, stream: Stream[wire.HeartbeatResponse], unanswered: dict[int, float]) -> None:
        while True:
            self._request.sequence += 1
            unanswered[self._request.sequence] = time.monotonic()
            await stream.write(self._request)
            await asyncio.sleep(self._interval_seconds)

    async def _receive(self, stream: Stream[wire.HeartbeatResponse], unanswered: dict[int, float], once: bool) -> None:
        while True:
            response = await stream.read()
            ballot = (response.leader.round, response.leader.priority, response.leader.node_id)
            if not response.HasField("leader") or ballot < self._highest_ballot:
                continue
            self._highest_ballot = ballot
            if response.sequence not in unanswered:
                continue
            self._timeouts_in_a_row = 0
            needed_seconds = min(2 * (time.monotonic() - unanswered[response.sequence]), _MAX_TIMEOUT_SECONDS)
            self._grown_timeout_seconds = max(needed_seconds, self._grown_timeout_seconds * _TIMEOUT_SHRINKAGE)
            self._on_acknowledged(unanswered[response.sequence])
            if once:
                return
            for sequence in list(unanswered):
                if sequence <= response.sequence:
                    del unanswered[sequence]

    async def _time_out(self, unanswered: dict[int, float]) -> None:
        while not unanswered or time.monotonic() - min(unanswered.values()) < self._timeout_seconds():
            await asyncio.sleep(_CHECK_INTERVAL_SECONDS)
        # Moving on discards the answers that are on their way, so a slow cluster must be given more time.
        self._timeouts_in_a_row += 1
        if self._timeouts_in_a_row >= len(self._connector.addresses):
            self._timeouts_in_a_row = 0
            self._grown_timeout_seconds = min(2 * self._timeout_seconds(), _MAX_TIMEOUT_SECONDS)
        raise CallError("no answer in time")

    def _timeout_seconds(self) -> float:
        share_of_lease = _TIMEOUT_LEASE_FRACTION * self._shortest_lease_seconds()
        usual_seconds = min(_TIMEOUT_INTERVALS * self._interval_seconds, share_of_lease)
        return max(_MIN_TIMEOUT_SECONDS, self._grown_timeout_seconds, usual_seconds)
