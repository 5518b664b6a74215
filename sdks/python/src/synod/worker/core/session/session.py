"""The worker's session, which moves to the next coordinator whenever it breaks."""

import asyncio
import logging
import random
from collections.abc import Sequence
from typing import Protocol

import grpc

from synod._old_cluster import UPGRADE_ADVICE
from synod.worker.core.errors import WorkerError
from synod.worker.core.session.connector import CallError, Connector, Stream
from synod.worker.core.session.outbox import Outbox
from synod.worker.core.tasks import race
from synod.worker.generated import wire

_logger = logging.getLogger("synod.worker")

# A cluster that offers this version of the journal has everything else that a handler needs.
_MIN_JOURNAL_VERSION = 3
_WELCOME_TIMEOUTS_SECONDS = (5, 10, 20, 40)
_ACKNOWLEDGE_TIMEOUT_SECONDS = 10
_GOODBYE_TIMEOUT_SECONDS = 3
# How much longer a coordinator may take to end the session, while it copies output.
_OUTPUT_COPY_WAIT_SECONDS = 5
_ANNOUNCE_INTERVAL_SECONDS = 0.25
_MIN_BACKOFF_SECONDS = 0.2
_MAX_BACKOFF_SECONDS = 2.0


class SessionOwner(Protocol):
    def hello(self) -> wire.Hello: ...
    def welcomed(self, welcome: wire.Welcome, address: str) -> None: ...
    def caught_up(self) -> None: ...
    def received(self, response: wire.SessionResponse, address: str) -> None: ...
    def output_to_copy(self) -> list[wire.AttemptRef]: ...
    def session_closed(self) -> None: ...


class Session:
    def __init__(self, connector: Connector, outbox: Outbox, owner: SessionOwner) -> None:
        self.is_open = False
        self._connector = connector
        self._outbox = outbox
        self._owner = owner
        self._address = connector.first_address()
        self._abandoned = asyncio.Event()
        self._served = wire.Hello()
        """The fields of Hello by which an outdated cluster recognizes that it is outdated."""
        self._failures = 0
        self._slow_openings = 0
        """How many tries since the last Welcome have used up more than half of their time."""
        self._catch_up_sequence: int | None = None
        """The batch of reports whose acknowledgement comes after the cancellations that follow the Welcome."""
        self._draining = False
        self._pause_reason: str | None = None
        self._has_paused = False
        self._leaving = False
        self._goodbye_sent = False
        self._is_cluster_too_old = False
        self._was_output_requested = False
        self._copies_output = False

    async def run(self) -> None:
        """Returns after the worker has said goodbye. Raises `WorkerError` if the cluster can't use the worker."""
        while not self._goodbye_sent:
            try:
                await self._hold(self._address)
            except CallError as error:
                if not self._goodbye_sent:
                    await self._fail_over(error)
        if self._is_cluster_too_old:
            raise WorkerError(f"The worker can't run jobs, because {UPGRADE_ADVICE}.")

    def renew(self) -> None:
        """Opens a new session, in which the coordinator repeats the assignments that are still current."""
        self.is_open = False
        self._abandoned.set()

    def move(self, silent: str, answering: str) -> None:
        if self._address == silent:
            _logger.warning("The coordinator at %s answers no heartbeats. Moving to %s.", silent, answering)
            self._address = answering
            self.renew()

    def drain(self) -> None:
        """Asks for no more assignments, in this and every later session."""
        self._draining = True
        self._outbox.due.set()

    def pause(self, reason: str | None) -> None:
        """Asks for no assignments until this is called with None."""
        if reason != self._pause_reason:
            if reason is not None:
                _logger.warning("The worker takes no jobs for now: %s.", reason)
            self._pause_reason = reason
            self._outbox.due.set()

    def leave_when_idle(self, is_idle: bool) -> None:
        """While `is_idle` is true, the session says goodbye as soon as all reports are acknowledged."""
        self._leaving = is_idle
        self._outbox.due.set()

    async def _hold(self, address: str) -> None:
        self._abandoned.clear()
        welcomed = asyncio.Event()
        unannounced: list[wire.AttemptRef] = []
        try:
            async with self._connector.call(address, "Session", wire.SessionResponse) as stream:
                await race(
                    self._receive(stream, address, welcomed),
                    self._send(stream, welcomed, unannounced),
                    self._find_output(welcomed, unannounced),
                    self._time_out(welcomed),
                    self._abandoned.wait(),
                )
        finally:
            self.is_open = False
            self._outbox.requeue()
            self._owner.session_closed()

    async def _fail_over(self, error: CallError) -> None:
        if error.is_permanent:
            message = f"The coordinator at {self._address} refused the worker: {error}"
            is_denied = error.code in (grpc.StatusCode.UNAUTHENTICATED, grpc.StatusCode.PERMISSION_DENIED)
            if is_denied and not self._connector.signs_in:
                message += "\nSet SYNOD_TOKEN to a token from `synod token create --role worker`."
            raise WorkerError(message) from error
        rounds = self._failures // len(self._connector.addresses)
        level = logging.WARNING if rounds == 0 else logging.DEBUG
        _logger.log(level, "No session with the coordinator at %s; the worker keeps trying: %s", self._address, error)
        self._failures += 1
        self._address = self._connector.address_after(self._address)
        await asyncio.sleep(random.uniform(0, min(_MAX_BACKOFF_SECONDS, _MIN_BACKOFF_SECONDS * (rounds + 1))))

    async def _find_output(self, welcomed: asyncio.Event, unannounced: list[wire.AttemptRef]) -> None:
        """Adds each attempt whose output the coordinator should copy to `unannounced`, once in this session."""
        await welcomed.wait()
        known: set[int] = set()
        while True:
            await asyncio.sleep(_ANNOUNCE_INTERVAL_SECONDS)
            attempts = self._owner.output_to_copy() if self._copies_output else []
            unannounced.extend(attempt for attempt in attempts if attempt.fencing_token not in known)
            known = {attempt.fencing_token for attempt in attempts}
            if unannounced:
                self._outbox.due.set()

    async def _send(
        self, stream: Stream[wire.SessionResponse], welcomed: asyncio.Event, unannounced: list[wire.AttemptRef]
    ) -> None:
        hello = self._owner.hello()
        hello.MergeFrom(self._served)
        hello.welcome_timeout_ms = 1000 * self._welcome_timeout_seconds()
        await stream.write(wire.SessionRequest(hello=hello))
        await welcomed.wait()
        if hello.held:
            barrier = self._outbox.barrier()
            self._catch_up_sequence = barrier.sequence
            await stream.write(wire.SessionRequest(reports=barrier))
        else:
            self._owner.caught_up()
        draining_sent = pause_sent = False
        # The pause of an earlier session may still be in force.
        is_ready_due = self._has_paused
        while True:
            self._outbox.due.clear()
            if self._draining and not draining_sent:
                draining_sent = True
                await stream.write(wire.SessionRequest(draining=wire.Draining(reason="the worker is stopping")))
                await stream.write(wire.SessionRequest(reports=self._outbox.barrier()))
            elif self._pause_reason is not None and not pause_sent and not draining_sent:
                self._has_paused = pause_sent = is_ready_due = True
                await stream.write(wire.SessionRequest(draining=wire.Draining(reason=self._pause_reason)))
            elif unannounced:
                request = wire.SessionRequest(output_written=wire.OutputWritten(attempts=unannounced))
                unannounced.clear()
                await stream.write(request)
            elif writes := self._outbox.next_writes():
                # These precede the reports, because the cluster takes no write from an attempt that has ended.
                await stream.write(wire.SessionRequest(journal_writes=writes))
            elif batch := self._outbox.next_batch():
                await stream.write(wire.SessionRequest(reports=batch))
            elif is_ready_due and self._pause_reason is None and not draining_sent:
                # This follows the reports, so that the attempts that were given back don't count as losses.
                pause_sent = is_ready_due = False
                await stream.write(wire.SessionRequest(ready=wire.Ready()))
            elif self._leaving and self._outbox.is_empty and self.is_open:
                self._goodbye_sent = True
                await stream.write(wire.SessionRequest(goodbye=wire.Goodbye()))
                await stream.end()
                await self._wait_for_copies()
                return
            else:
                await self._outbox.due.wait()

    async def _wait_for_copies(self) -> None:
        """Wait for as long as the coordinator keeps asking for output. It normally ends the call sooner."""
        self._was_output_requested = True
        while self._was_output_requested:
            self._was_output_requested = False
            await asyncio.sleep(_GOODBYE_TIMEOUT_SECONDS + (_OUTPUT_COPY_WAIT_SECONDS if self._copies_output else 0))

    async def _receive(self, stream: Stream[wire.SessionResponse], address: str, welcomed: asyncio.Event) -> None:
        while True:
            response = await stream.read()
            if self._abandoned.is_set() or (self._goodbye_sent and not response.HasField("tail_logs")):
                continue
            if self._goodbye_sent:
                self._was_output_requested = True
            match response.WhichOneof("message"):
                case "welcome":
                    self._open(response.welcome, address)
                    welcomed.set()
                case "reports_acknowledged":
                    for sequence in response.reports_acknowledged.sequences:
                        self._outbox.acknowledge(sequence)
                        if sequence == self._catch_up_sequence:
                            self._owner.caught_up()
                case "journal_answers":
                    self._outbox.journal.answer(response.journal_answers.answers)
                case "assignments" if _is_from_old_cluster(response.assignments.assignments):
                    # After a goodbye, the cluster knows that the assignments never started.
                    self._is_cluster_too_old = True
                    self.leave_when_idle(True)
                case _:
                    if assignments := response.assignments.assignments:
                        self._leaving = False
                        self._served.served_token = max(self._served.served_token, assignments[-1].fencing_token)
                    self._owner.received(response, address)

    def _open(self, welcome: wire.Welcome, address: str) -> None:
        if welcome.base < self._served.served_base:
            raise CallError("its cluster has been replaced by one that was restored or recovered elsewhere")
        if (welcome.cluster_id, welcome.base) != (self._served.served_cluster_id, self._served.served_base):
            self._served = wire.Hello(served_cluster_id=welcome.cluster_id, served_base=welcome.base)
        self.is_open = True
        self._copies_output = welcome.copies_output
        self._failures = 0
        self._slow_openings = 0
        self._owner.welcomed(welcome, address)

    def _welcome_timeout_seconds(self) -> int:
        """The timeout doubles whenever all coordinators have been too slow. One that hangs doesn't lengthen it."""
        rounds = self._slow_openings // len(self._connector.addresses)
        return _WELCOME_TIMEOUTS_SECONDS[min(rounds, len(_WELCOME_TIMEOUTS_SECONDS) - 1)]

    async def _time_out(self, welcomed: asyncio.Event) -> None:
        # The try counts as slow well before its timeout, because the coordinator usually gives up first.
        half_seconds = self._welcome_timeout_seconds() / 2
        await asyncio.sleep(half_seconds)
        if not welcomed.is_set():
            self._slow_openings += 1
        await asyncio.sleep(half_seconds)
        if not welcomed.is_set():
            raise CallError("it did not welcome the worker in time")
        while True:
            oldest = self._outbox.oldest_in_flight
            oldest_write = self._outbox.journal.oldest_in_flight
            await asyncio.sleep(_ACKNOWLEDGE_TIMEOUT_SECONDS)
            if oldest is not None and oldest == self._outbox.oldest_in_flight:
                raise CallError("it acknowledges no reports")
            if oldest_write is not None and oldest_write == self._outbox.journal.oldest_in_flight:
                raise CallError("it answers no journal writes")


def _is_from_old_cluster(assignments: Sequence[wire.Assignment]) -> bool:
    """Whether the assignments come from a cluster that would ignore a handler's snoozes, retries or durable calls."""
    return len(assignments) > 0 and assignments[0].journal_version < _MIN_JOURNAL_VERSION
