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
_TIMEOUT_INTERVALS = 3
# After a timeout, the worker needs the rest of the lease to get an answer from another coordinator.
_TIMEOUT_LEASE_FRACTION = 0.25


class _Connection:
    """The state of a heartbeat stream to one coordinator."""

    def __init__(self, address: str) -> None:
        self.address = address
        self.opened_at = time.monotonic()
        self.closed = asyncio.Event()
        self.unanswered: dict[int, float] = {}
        """The send time of each unanswered heartbeat, by sequence number."""

    def unanswered_seconds(self) -> float:
        return time.monotonic() - min(self.unanswered.values()) if self.unanswered else 0


class Heartbeats:
    """Sends heartbeats to the session's coordinator, and to the others while that coordinator doesn't answer.

    Silence can mean a partition, which calls for new connections in quick succession, or a slow cluster, which calls
    for patience. So a connection that times out stays open beside the next one, and the first to get an answer is kept.
    Only a slow answer lengthens the timeout.
    """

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
        self._current: _Connection | None = None
        self._connections: dict[_Connection, asyncio.Task[None]] = {}
        """The current connection, and at most one for each coordinator that has timed out and may still answer."""
        self._answered = asyncio.Event()
        self._interrupted: set[str] = set()
        """The addresses whose failure was logged since the last acknowledgement."""
        self._grown_timeout_seconds = 0.0
        """The timeout that the latest answer calls for. It applies if it exceeds the usual one."""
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
            try:
                await race(self._follow(self._session_address), self._session_opened.wait())
            finally:
                self._keep_only(None)
                await asyncio.gather(*self._connections.values(), return_exceptions=True)

    async def _follow(self, home: str) -> None:
        while True:
            address = home
            while (other := await self._next_answer(address)) is None:
                address = self._connector.address_after(address)
            # The first failure may only mean that the cluster had no leader. A second failure, between two answers of
            # another coordinator, shows that the session's coordinator is at fault.
            if other != home and await self._next_answer(home) is None and await self._next_answer(other) == other:
                self._on_stranded(home, other)
                home = other

    async def _next_answer(self, address: str) -> str | None:
        """Sends heartbeats to `address`. Returns the address that answers first, or None if that connection fails."""
        self._forget_closed()
        if self._current is not None and self._current.address != address:
            self._keep_only(None)
        if self._current not in self._connections:
            self._current = _Connection(address)
            self._connections[self._current] = asyncio.create_task(self._connect(self._current))
        connection = self._current
        self._answered.clear()
        await race(self._answered.wait(), self._time_out(connection))
        if self._answered.is_set():
            return self._current.address
        if any(other is not connection and other.address == address for other in self._connections):
            connection.closed.set()
        self._current = None
        return None

    async def _time_out(self, connection: _Connection) -> None:
        """Returns when the connection has failed, or has been silent for too long."""
        while connection in self._connections and not self._is_overdue(connection):
            await asyncio.sleep(_CHECK_INTERVAL_SECONDS)
            self._forget_closed()
            for other in self._connections:
                if other.unanswered_seconds() >= _MAX_TIMEOUT_SECONDS:
                    other.closed.set()
        await asyncio.sleep(connection.opened_at + _REOPEN_SECONDS - time.monotonic())

    def _is_overdue(self, connection: _Connection) -> bool:
        return bool(connection.unanswered) and connection.unanswered_seconds() >= self._timeout_seconds()

    def _keep_only(self, kept: _Connection | None) -> None:
        self._current = kept
        for connection in self._connections:
            if connection is not kept:
                connection.closed.set()

    def _forget_closed(self) -> None:
        """Raises the error of a connection that has failed unexpectedly."""
        for connection, task in list(self._connections.items()):
            if task.done():
                del self._connections[connection]
                task.result()

    async def _connect(self, connection: _Connection) -> None:
        try:
            async with self._connector.call(connection.address, "Heartbeat", wire.HeartbeatResponse) as stream:
                await race(
                    self._receive(stream, connection),
                    self._send(stream, connection.unanswered),
                    connection.closed.wait(),
                )
        except CallError as error:
            if connection.address not in self._interrupted:
                self._interrupted.add(connection.address)
                _logger.debug("Heartbeats to %s failed: %s", connection.address, error)

    async def _send(self, stream: Stream[wire.HeartbeatResponse], unanswered: dict[int, float]) -> None:
        while True:
            self._request.sequence += 1
            unanswered[self._request.sequence] = time.monotonic()
            await stream.write(self._request)
            await asyncio.sleep(self._interval_seconds)

    async def _receive(self, stream: Stream[wire.HeartbeatResponse], connection: _Connection) -> None:
        unanswered = connection.unanswered
        while True:
            response = await stream.read()
            if connection.closed.is_set():
                return
            ballot = (response.leader.round, response.leader.priority, response.leader.node_id)
            if not response.HasField("leader") or ballot < self._highest_ballot:
                continue
            self._highest_ballot = ballot
            if response.sequence not in unanswered:
                continue
            sent_at = unanswered[response.sequence]
            self._grown_timeout_seconds = min(2 * (time.monotonic() - sent_at), _MAX_TIMEOUT_SECONDS)
            self._keep_only(connection)
            self._interrupted.clear()
            self._answered.set()
            self._on_acknowledged(sent_at)
            for sequence in list(unanswered):
                if sequence <= response.sequence:
                    del unanswered[sequence]

    def _timeout_seconds(self) -> float:
        share_of_lease = _TIMEOUT_LEASE_FRACTION * self._shortest_lease_seconds()
        usual_seconds = min(_TIMEOUT_INTERVALS * self._interval_seconds, share_of_lease)
        return max(_MIN_TIMEOUT_SECONDS, self._grown_timeout_seconds, usual_seconds)
