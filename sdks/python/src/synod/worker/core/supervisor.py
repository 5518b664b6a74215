"""The worker's main process. It connects the cluster to the children, and decides when the worker stops."""

import asyncio
import enum
import importlib.metadata
import logging
import math
import os
import signal
import socket
import time
from collections.abc import Callable, Collection, Mapping

from synod.worker.core import messages
from synod.worker.core.attempt import Attempt
from synod.worker.core.child_process import ChildProcess
from synod.worker.core.errors import WorkerError
from synod.worker.core.events import Events
from synod.worker.core.fork_server import ForkServer
from synod.worker.core.options import WorkerOptions
from synod.worker.core.output.own_output import OwnOutput
from synod.worker.core.pool import Pool
from synod.worker.core.process_limits import ProcessLimits
from synod.worker.core.runner import Runner
from synod.worker.core.safeguard import ExtraSlots, SupervisorSafeguard, Worker
from synod.worker.core.session.connector import Connector
from synod.worker.core.session.heartbeats import Heartbeats
from synod.worker.core.session.lease import Lease
from synod.worker.core.session.log_pusher import LogPusher
from synod.worker.core.session.outbox import Outbox
from synod.worker.core.session.session import Session
from synod.worker.core.source_watcher import SourceWatcher
from synod.worker.core.system import host
from synod.worker.core.system.process_tree import STOP_SIGNALS
from synod.worker.core.tasks import race
from synod.worker.core.values.transfers import Transfers
from synod.worker.core.values.value_service import ValueService
from synod.worker.generated import wire

_logger = logging.getLogger("synod.worker")

_STUCK = "its processes are blocked, or wait to be replaced"
_BROKEN = "its code can't be loaded"
_SWEEP_INTERVAL_SECONDS = 0.05
# How long a drained worker tries to deliver its last reports: normally, and when it was told to hurry.
_DELIVERY_TIMEOUT_SECONDS = 60
_HURRIED_DELIVERY_TIMEOUT_SECONDS = 3
# How long it then waits for the listeners of the last events, for which a process may first have to start.
_LISTENER_TIMEOUT_SECONDS = 30
EXIT_TIMEOUT_SECONDS = 5


class Urgency(enum.IntEnum):
    """Each signal raises the urgency by one step."""

    NONE = 0
    DRAIN = 1
    STOP = 2
    KILL = 3


class Supervisor:
    """It is the `Worker` of its safeguards."""

    _signals: tuple[signal.Signals, ...] = STOP_SIGNALS

    def __init__(
        self,
        options: WorkerOptions,
        child_environment: Mapping[str, str],
        output: OwnOutput,
        create_safeguards: Callable[[Worker], list[SupervisorSafeguard]],
    ) -> None:
        self.capacity = options.capacity
        self.handlers: list[str] = []
        self.restarts = False
        """Whether the command runs again when the worker has drained."""
        self._safeguards = {safeguard.name: safeguard for safeguard in create_safeguards(self)}
        self._options = options
        self._output = output
        self._child_environment = child_environment
        self._incarnation = time.time_ns() // 1_000_000
        self._lease = Lease()
        self._outbox = Outbox()
        self._limits = ProcessLimits(options.max_jobs_per_process, options.max_memory_bytes)
        self._watcher = SourceWatcher([os.curdir] if options.reload else [])
        self._is_broken = False
        """With `--reload`, whether the worker has no usable code and waits for the next change."""
        self._shown_load_error: str | None = None
        self._pool = Pool(self._load_failed if options.reload else None)
        self._fork_server: ForkServer | None = None
        self._events = Events()
        connector = Connector(options)
        self._transfers = Transfers(ValueService(connector, options.worker_id))
        self._runner = Runner(
            self._pool,
            self._lease,
            self._outbox,
            self._events,
            self._transfers,
            options.capacity,
            self._safeguards.values(),
        )
        self._session = Session(connector, self._outbox, self)
        self._log_pusher = LogPusher(connector)
        self._heartbeats = Heartbeats(
            connector,
            options.worker_id,
            self._incarnation,
            shortest_lease_seconds=self._runner.shortest_lease_seconds,
            on_acknowledged=self._runner.renew_lease,
            on_stranded=self._session.move,
        )
        self._queue_by_handler: dict[str, str] = {}
        self._labels = options.labels
        self._worker_file_fd = host.anonymous_file()
        self._secrets_fd = host.anonymous_file()
        self._extra_slots: ExtraSlots | None = None
        self._most_processes = 0
        """The most children that have been ready for attempts at one time."""
        self._loaded = asyncio.Event()
        self._draining = asyncio.Event()
        self._urgency = Urgency.NONE
        self._is_closing = False
        self._has_lost_pool = False
        self._pool_error: WorkerError | None = None

    async def run(self) -> None:
        """Returns when the worker has drained. No child is left, even if this raises `WorkerError`."""
        loop = asyncio.get_running_loop()
        for number in self._signals:
            loop.add_signal_handler(number, self._signalled, number)
        signal.pthread_sigmask(signal.SIG_UNBLOCK, self._signals)
        watching = [self._watcher.run(self._reload)] if self._options.reload else []
        try:
            await race(
                self._run_pool(), self._run_session(), self._heartbeats.run(), self._sweep(), self._drain(), *watching
            )
        finally:
            self._runner.give_back_waiting("the worker stopped")
            await self._deliver_last_events()
            self._is_closing = True
            await self._close_processes(EXIT_TIMEOUT_SECONDS)
            await self._transfers.close()
            self._events.log_missed()
            # One more Ctrl-C during the exit would only print a traceback.
            signal.pthread_sigmask(signal.SIG_BLOCK, self._signals)
            for number in self._signals:
                loop.remove_signal_handler(number)
                signal.signal(number, signal.SIG_IGN)
        if self._pool_error:
            raise self._pool_error
        _logger.info("The worker has stopped.")

    def hello(self) -> wire.Hello:
        self._lease.hello_sent(time.monotonic())
        extra = self._extra_slots
        features = [
            "params",
            "webhooks",
            "journals",
            "journalsV2",
            "journalsV3",
            "values",
            "storedMessages",
            "resultCopies",
        ]
        if extra:
            features.append("moreHandlers")
        # Prefetched attempts would start in the added processes, beyond the capacity. While a process is replaced,
        # they would wait for its imports, and be given back as lost.
        has_fixed_processes = self._most_processes <= self._options.processes and not self._options.replaces_processes
        if has_fixed_processes and self._runner.needs.may_prefetch:
            features += ["prefetch", "recalls"]
        return wire.Hello(
            worker_id=self._options.worker_id,
            incarnation=self._incarnation,
            labels=self._labels,
            resources=self._options.resources,
            capacity=self._options.capacity + (extra.size if extra else 0),
            handlers=extra.handlers if extra else self.handlers,
            runs_parts=True,
            features=features,
            version=_version(),
            host=socket.gethostname(),
            held=self._runner.held(),
            assists_copies=True,
            watched_queue=self._runner.needs.watched_queue,
        )

    def welcomed(self, welcome: wire.Welcome, address: str) -> None:
        _logger.info(
            "Worker %s is connected to %s and runs %s.", self._options.worker_id, address, ", ".join(self.handlers)
        )
        self._runner.welcomed(welcome, self._spared(welcome.outdated))
        self._heartbeats.session_opened(welcome, address)

    def received(self, response: wire.SessionResponse, address: str) -> None:
        match response.WhichOneof("message"):
            case "assignments":
                if not self._runner.assign(response.assignments.assignments):
                    self._session.renew()
            case "cancellations":
                self._runner.stop(response.cancellations.without_grace, "cancelled", grace=False)
                spared = self._spared(response.cancellations.lost)
                self._runner.stop([ref for ref in response.cancellations.attempts if ref not in spared], "cancelled")
            case "recall":
                self._runner.recall()
            case "keys_taken":
                self._runner.keys_taken(set(response.keys_taken.keys))
            case "evictions":
                self._runner.stop(response.evictions.attempts, "evicted")
            case "tail_logs":
                request = response.tail_logs
                self._log_pusher.push(request, self._runner.log_of(request.job_id, request.attempt), address)

    def output_to_copy(self) -> list[wire.AttemptRef]:
        return self._runner.output_to_copy()

    def caught_up(self) -> None:
        self._runner.set_session_current(True)

    def session_closed(self) -> None:
        self._runner.set_session_current(False)
        self._log_pusher.cancel_all()

    def attempts(self) -> Collection[Attempt]:
        return self._runner.attempts()

    def offer(self, extra: ExtraSlots | None) -> bool:
        if extra == self._extra_slots:
            return False
        if extra:
            processes = math.ceil((self.capacity + extra.size) / self._options.concurrency)
            self._pool.grow(processes, self._spawn)
            if self._most_processes < processes:
                return False
        self._extra_slots = extra
        self._session.renew()
        return True

    def _spared(self, lost: Collection[wire.AttemptRef]) -> list[wire.AttemptRef]:
        """As in Celery's own worker, a task that has started runs on, even if the cluster has given it up."""
        if not self._options.celery:
            return []
        return [attempt.ref() for attempt in self.attempts() if attempt.started_at_ms and attempt.ref() in lost]

    async def _deliver_last_events(self) -> None:
        """Another signal ends the wait. Attempts that still run have no heartbeats, so they can't wait either."""
        urgency = self._urgency
        if urgency == Urgency.KILL or self._has_lost_pool or self._is_broken or self._runner.attempts():
            return
        deadline = time.monotonic() + _LISTENER_TIMEOUT_SECONDS
        await self._events.wait_until_delivered(lambda: self._urgency != urgency or time.monotonic() >= deadline)

    async def _close_processes(self, timeout_seconds: float) -> None:
        await self._pool.close(timeout_seconds)
        if self._fork_server:
            await self._fork_server.stop(timeout_seconds)

    async def _run_pool(self) -> None:
        try:
            await self._keep_children()
        except WorkerError as error:
            if self._urgency == Urgency.NONE:
                self._pool_error = error
            else:
                # The signal may have killed a program that an import was running.
                _logger.warning("%s", error)
            self._has_lost_pool = True
            self._draining.set()
            # The other children may finish their attempts. The end of the drain cancels this wait.
            await asyncio.Future()

    async def _keep_children(self) -> None:
        await self._pool.run(self._options.processes, self._spawn)

    def _spawn(self) -> ChildProcess:
        options = self._options
        load = messages.Load(
            options.modules,
            options.processes,
            options.has_default_processes,
            options.concurrency,
            options.log_level,
            options.addresses,
            options.client_arguments,
            options.reload,
            options.preload,
            options.disabled_safeguards,
            options.inherit_limit_key,
            options.celery,
            options.celery_command,
            options.hostname,
            options.queues,
            self._worker_file_fd,
            self._secrets_fd,
        )
        if self._fork_server and self._fork_server.process.poll() is not None:
            self._fork_server.close()
            self._fork_server = None
        if options.preload and self._fork_server is None:
            self._fork_server = ForkServer(load, self._child_environment, self._received_from_fork_server)
        return ChildProcess(
            load,
            self._child_environment,
            self._fork_server,
            self._lease,
            self._limits,
            self._output,
            self._events,
            self._transfers,
            on_sources=self._watcher.watch,
            on_ready=self._child_ready,
            on_note=self._pass_note,
            on_write=self._runner.write_journal,
            on_end=self._runner.ended,
        )

    def _received_from_fork_server(self, message: messages.Message) -> None:
        """Only Celery's main process sends anything but the failure of its imports."""

    def _pass_note(self, attempt: Attempt, note: messages.Note) -> None:
        self._safeguards[note.safeguard].note_received(attempt, note.content)

    def _child_ready(self, ready: messages.Ready) -> None:
        self._labels = self._options.labels | ready.labels
        self._runner.needs = messages.Needs(*ready.needs)
        if self._options.reload and not self._announce(ready.queue_by_handler):
            return
        self._queue_by_handler = ready.queue_by_handler
        if sum(child.has_loaded for child in self._pool.children) >= self._options.processes:
            self._loaded.set()
        usable = sum(child.has_loaded and not child.retired.is_set() for child in self._pool.children)
        self._most_processes = max(self._most_processes, usable)
        self._runner.dispatch()

    def _reload(self, changed_path: str) -> None:
        if not self._draining.is_set():
            _logger.info("Reloading, because %s has changed.", changed_path)
            self._shown_load_error = None
            self._pool.reload()

    def _announce(self, queue_by_handler: Mapping[str, str]) -> bool:
        """Tells the cluster if a reload has added or removed handlers. Returns False if there are none to offer."""
        try:
            handlers = _offered_handlers(queue_by_handler, self._options)
        except WorkerError as error:
            self._load_failed(str(error))
            self._is_broken = True
            return False
        self._is_broken = False
        if handlers != self.handlers:
            self.handlers = handlers
            self._session.renew()
        return True

    def _load_failed(self, message: str) -> None:
        self._is_broken = not any(child.has_loaded and not child.retired.is_set() for child in self._pool.children)
        # Each child reports the same error.
        if message != self._shown_load_error:
            self._shown_load_error = message
            _logger.error("%s\nThe worker tries again when a file changes.", message)

    async def _run_session(self) -> None:
        await self._loaded.wait()
        self.handlers = _offered_handlers(self._queue_by_handler, self._options)
        await self._session.run()

    async def _sweep(self) -> None:
        while True:
            await asyncio.sleep(_SWEEP_INTERVAL_SECONDS)
            if self._options.reload and self._pool.has_room and not self._is_broken:
                self._runner.give_back_unless_for(self.handlers)
            if self._is_broken:
                # The attempts that have already arrived wait for the corrected code.
                self._session.pause(_BROKEN)
            elif self._pool.is_stuck:
                self._session.pause(_STUCK)
                self._runner.give_back_waiting(f"the worker can't run it: {_STUCK}")
            else:
                self._session.pause(None)
            self._runner.sweep()
            if self._session.is_open and any(child.needs_new_session for child in self._pool.children):
                self._session.renew()
            if not self._draining.is_set():
                for safeguard in self._safeguards.values():
                    safeguard.tick()

    def _raise_urgency(self, urgency: Urgency) -> None:
        self._urgency = max(self._urgency, urgency)
        # The cluster must learn of the drain before any attempt is reported as lost, or it counts the loss.
        self._session.drain()
        self._draining.set()
        for safeguard in self._safeguards.values():
            safeguard.worker_stopping()

    def _signalled(self, number: int) -> None:
        self._raise_urgency(Urgency(min(self._urgency + 1, Urgency.KILL)))
        if self._is_closing:
            self._pool.kill()
        elif self._urgency == Urgency.DRAIN:
            _logger.info("Draining: running attempts may finish. Send the signal again to stop them.")
        elif self._urgency == Urgency.STOP:
            _logger.info("Stopping the running attempts. Send the signal again to kill them.")

    async def _drain(self) -> None:
        """Returns only if the worker has to stop without a goodbye. Normally, the session ends first."""
        await self._draining.wait()
        self._session.drain()
        started_at = last_busy_at = time.monotonic()
        while True:
            now = time.monotonic()
            if now - started_at >= self._options.stop_timeout_seconds:
                self._urgency = max(self._urgency, Urgency.STOP)
            is_hurried = self._urgency >= Urgency.STOP
            if is_hurried:
                self._runner.stop(self._runner.held(), "stopped", grace=self._urgency < Urgency.KILL)
            if self._has_lost_pool or self._is_broken:
                self._runner.give_back_waiting("the worker stopped")
            is_idle = not self._runner.attempts()
            self._session.leave_when_idle(is_idle)
            if not is_idle:
                last_busy_at = now
            elif not self._session.is_open and self._outbox.is_empty:
                return
            elif now - last_busy_at >= (_HURRIED_DELIVERY_TIMEOUT_SECONDS if is_hurried else _DELIVERY_TIMEOUT_SECONDS):
                if unreported := len(self._runner.held()):
                    raise WorkerError(
                        f"No coordinator took the last {unreported} reports, so those jobs may run again."
                    )
                return
            await asyncio.sleep(_SWEEP_INTERVAL_SECONDS)


def _offered_handlers(queue_by_handler: Mapping[str, str], options: WorkerOptions) -> list[str]:
    if options.celery:
        # Celery's queues choose their workers by labels.
        return sorted(queue_by_handler)
    if not queue_by_handler:
        modules = ", ".join(options.modules)
        raise WorkerError(
            f"There are no handlers in {modules}. Decorate a function with @synod.task or @synod.handler."
        )
    declared = sorted(set(queue_by_handler.values()))
    for queue in options.queues:
        if queue not in declared:
            raise WorkerError(f"No handler is declared with the queue {queue}. --queues takes: {', '.join(declared)}.")
    return sorted(name for name, queue in queue_by_handler.items() if queue in (options.queues or declared))


def _version() -> str:
    try:
        return importlib.metadata.version("synod")
    except importlib.metadata.PackageNotFoundError:
        return "unknown"
