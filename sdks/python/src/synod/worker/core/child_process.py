"""The supervisor's handle on one child and its watchdog."""

import asyncio
import logging
import math
import os
import signal
import socket
import subprocess
import time
from collections import defaultdict
from collections.abc import Callable, Collection, Mapping
from contextlib import suppress
from functools import partial

import synod_launcher
from synod._journal.entries import OpenTry, ValueProblem, ValueRef
from synod._secret_mask import SecretMask, combine_masks
from synod.worker.core import messages, outcome, shared_state
from synod.worker.core.attempt import Attempt, StopCause
from synod.worker.core.events import Events, Recipient
from synod.worker.core.fork_server import ForkServer
from synod.worker.core.outcome import ProcessExit
from synod.worker.core.output.output_relay import OutputRelay
from synod.worker.core.output.own_output import OwnOutput
from synod.worker.core.pipe import Pipe
from synod.worker.core.process_limits import ProcessLimits
from synod.worker.core.session.journal_outbox import OnAnswer
from synod.worker.core.session.lease import Lease
from synod.worker.core.system import host, process_tree
from synod.worker.core.system.poller import poller
from synod.worker.core.values.transfers import Transfers
from synod.worker.core.values.value import Value
from synod.worker.generated import wire

_logger = logging.getLogger("synod.worker")

# How long past its grace an attempt's leftover work may run, so that the other attempts in its process can finish.
_NEIGHBOUR_WAIT_SECONDS = 30
# How long a retired child may stay for the background work of successful attempts.
_BACKGROUND_WAIT_SECONDS = 300
# How long a healthy child that is being replaced may take to exit before it can be killed to make room for another.
_PLANNED_EXIT_SECONDS = 10
# An event loop that has not run for this long counts as blocked.
_BLOCKED_SECONDS = 1
# How long a child must have been unable to take attempts before it counts as stuck.
_STUCK_SECONDS = 3

_ATTEMPT_ENDED = ValueProblem("notHeld", "the attempt has ended")


class ChildProcess:
    """Calls `on_end` once for each attempt: when it has succeeded, or else when all of its work is gone.
    The end is None if the process has died before it took the attempt.

    A child that is not fit for further attempts is retired. It finishes those that it has, and then exits.
    """

    def __init__(
        self,
        load: messages.Load,
        environment: Mapping[str, str],
        fork_server: ForkServer | None,
        lease: Lease,
        limits: ProcessLimits,
        output: OwnOutput,
        events: Events,
        transfers: Transfers,
        *,
        on_sources: Callable[[list[str]], None],
        on_ready: Callable[[messages.Ready], None],
        on_note: Callable[[Attempt, messages.Note], None],
        on_write: Callable[[Attempt, wire.JournalWrite, OnAnswer], None],
        on_end: Callable[[Attempt, wire.AttemptEnd | None], None],
    ) -> None:
        self.attempts: dict[int, Attempt] = {}
        """The running attempts, by their keys in the child's messages."""
        self.has_loaded = False
        self.load_error: str | None = None
        self.retired = asyncio.Event()
        """Set if the child takes no more attempts, but may live on for a while."""
        self._retired_at = math.inf
        self._kill_at = math.inf
        self._is_ending = False
        self._is_killed = False
        self._exits_soon = False
        """Whether the child is retired, and has nothing left to run but its `atexit` functions."""
        self._is_planned = False
        """Whether the child was healthy when it was retired, as at a limit or a reload."""
        self._spared_until = -math.inf
        self._pid = 0
        self._stop_signal: int | None = None
        self._spares_programs = bool(load.celery) and load.preload
        """Whether programs outlive the child that has started them, as they do in Celery's pool."""
        self._handlers: Collection[str] = ()
        self._async_handlers: set[str] = set()
        self._handlers_with_retry_for: frozenset[str] = frozenset()
        self._has_sync_handlers = True
        self._concurrency = load.concurrency
        self._lease = lease
        self._limits = limits
        self._relay = OutputRelay(output, self._mask_of_process)
        self._leftover_masks: dict[int, SecretMask] = {}
        """The masks of the ended attempts whose work still runs, by their keys."""
        self._reloads = load.reload
        self._on_sources = on_sources
        self._on_ready = on_ready
        self._on_note = on_note
        self._on_write = on_write
        self._on_end = on_end
        self._last_key = 0
        self._received = bytearray()
        self._transfers = transfers
        self._chunks: dict[int, list[bytes]] = defaultdict(list)
        """The large values that the child is handing over, by their numbers."""
        self._fork_server = fork_server
        self._spawn(environment, load)
        self._events = events
        self._recipient = Recipient(self._stops.enqueue, lambda: not self._is_ending)
        if fork_server is None:
            self._work.write(messages.encode(load))

    @property
    def has_room(self) -> bool:
        return self.has_loaded and not self._is_ending and len(self.attempts) < self._concurrency

    @property
    def is_finishing(self) -> bool:
        """Whether the child is healthy and being replaced, and handlers still run in it."""
        return self._is_planned and bool(self._running())

    @property
    def is_spared(self) -> bool:
        """Whether the child is healthy and being replaced, and still has time to exit by itself."""
        return time.monotonic() < self._spared_until

    @property
    def needs_new_session(self) -> bool:
        """Whether a durable call waits for a Welcome, which shows if its job has moved."""
        return self._shared.needs_new_session and not self._is_killed

    def can_run(self, attempt: Attempt) -> bool:
        """An `async def` handler could only wait in a process whose loop is blocked, while its timeout runs."""
        if self._reloads and attempt.assignment.spec.handler.handler not in self._handlers:
            return False
        if self._concurrency == 1 or self._blocked_seconds() < _BLOCKED_SECONDS:
            return True
        return attempt.assignment.spec.handler.handler not in self._async_handlers

    @property
    def is_stuck(self) -> bool:
        """Whether the child has for some time been unable to take any attempt, for another reason than being full."""
        if self.is_finishing or self.is_spared:
            return False
        if time.monotonic() - self._retired_at >= _STUCK_SECONDS:
            return True
        return self._concurrency > 1 and not self._has_sync_handlers and self._blocked_seconds() >= _STUCK_SECONDS

    def run(self, attempt: Attempt, start: wire.JournalWrite | None) -> None:
        """`start` records the start of a Celery task, while the child decodes that task."""
        if not self.attempts:
            self._relay.end_lines_of(None)
        if self._leftover_masks and self._concurrency == 1:
            attempt.also_mask(self._leftover_masks.values())
        self._last_key += 1
        self.attempts[self._last_key] = attempt
        self._shared.deadline = min(self._shared.deadline, attempt.lease_end(self._lease.renewed_at))
        if start is not None:
            self._on_write(attempt, start, partial(self._start_answered, self._last_key))
        self._work.write(messages.encode(attempt.start(self._last_key, self._shared)))
        # The free slots of a shared process need its successor now. Otherwise the successor waits for the memory.
        if self._concurrency > 1 and (excess := self._limits.job_excess(self._last_key)):
            self.replace(excess)

    def replace(self, reason: str, level: int = logging.INFO) -> None:
        """Retires a healthy child. Its attempts run to their end, however long they take."""
        if not self.has_loaded:
            self.kill()
        elif not self._is_ending:
            self._is_planned = True
            self._retire(reason, level=level)
            self._exit_if_done()

    def update_deadline(self) -> None:
        """Tells the watchdog when the first of the attempts' leases ends."""
        ends = (attempt.lease_end(self._lease.renewed_at) for attempt in self.attempts.values())
        self._shared.deadline = min(ends, default=math.inf)

    def update_contact(self) -> None:
        """Gives the child what it needs to decide whether a durable step may start."""
        # A kill takes a moment, in which an outdated attempt must not start a step.
        if not self._is_killed:
            self._shared.set_contact(self._lease.contact.last_at, self._lease.contact.longest_gap)
            self._shared.is_session_current = self._lease.is_session_current

    def welcomed(self) -> None:
        """Lets waiting durable calls go on. Call it after stopping the attempts that the Welcome lists as outdated."""
        self.update_contact()
        self._shared.needs_new_session = False

    def stop(self, key: int, cause: StopCause, *, grace: bool = True) -> None:
        """Asks a handler to stop. Without `grace`, kills its process."""
        attempt = self.attempts[key]
        if attempt.stop_cause is None:
            attempt.begin_stop(cause)
            self._shared.count_sent_stop()
            self._stops.write(messages.encode(messages.Stop(key, "stopped" if cause == "evicted" else cause)))
            if grace and cause in ("cancelled", "stopped", "evicted"):
                self._terminate(attempt)
        elif cause in ("stopped", "evicted"):
            # A terminated task has had no deadline so far.
            attempt.begin_stop(attempt.stop_cause)
        if not grace:
            self.kill()

    def send(self, message: messages.Signalled) -> None:
        if not self._is_killed:
            self._stops.write(messages.encode(message))

    def worker_stopping(self) -> None:
        self._shared.is_worker_stopping = True

    def enforce_limits(self, now: float) -> None:
        for key, attempt in self.attempts.items():
            if now >= attempt.lease_end(self._lease.renewed_at):
                self.stop(key, "lease_lapsed", grace=False)
            elif attempt.deferred_end is not None:
                if now >= attempt.kill_at:
                    self._end_leftovers(attempt, now)
            elif now >= attempt.kill_at:
                self.kill()
            elif now >= attempt.timeout_at:
                self.stop(key, "timed_out")
        if now >= self._kill_at:
            self.end_background_work()

    def end_background_work(self) -> bool:
        """Kills a retired child, unless a handler still runs in it. Returns whether the child is being killed."""
        if not self._is_killed and not self._running():
            _logger.warning("A replaced process is killed, with any background work of earlier jobs.")
            self.kill()
        return self._is_killed

    def kill(self) -> None:
        self._is_ending = True
        self._is_killed = True
        with suppress(OSError):
            self._control.shutdown(socket.SHUT_WR)
        if watchdog_pid := self._shared.watchdog_pid:
            # A handler may have suspended its whole process group, and the watchdog with it.
            with suppress(ProcessLookupError):
                os.kill(watchdog_pid, signal.SIGCONT)
        elif self._fork_server and not self._fork_server.has_loaded:
            # The request for this child would otherwise wait until the imports are done.
            self._fork_server.kill()

    def close(self) -> None:
        """Lets an idle child exit normally, and kills any other."""
        for key in self.attempts:
            self.stop(key, "stopped")
        if self.attempts or not self.has_loaded:
            self.kill()
        else:
            self._is_ending = True
            self._work.write(messages.encode(messages.Exit()))

    async def wait(self) -> ProcessExit:
        """Waits until the child and its descendants are gone, and ends the attempts that it was running."""
        report = b""
        while data := await asyncio.get_running_loop().sock_recv(self._control, 64):
            report += data
        was_asked = self._is_killed
        self._is_ending = self._is_killed = True
        # This matters if the watchdog itself was killed. Its process id can't be reused before it is reaped.
        watchdog_pid = self._shared.watchdog_pid
        if watchdog_pid and not (report and self._spares_programs):
            with suppress(ProcessLookupError, PermissionError):
                os.killpg(watchdog_pid, signal.SIGKILL)
        self._work.read_available()
        self._read_output()
        process_exit = ProcessExit(-signal.SIGKILL if self._fork_server else self._watchdog.wait())
        if self._fork_server and not watchdog_pid and not report:
            # The server has closed its socket without forking this child, so it is about to exit.
            process_exit = ProcessExit(self._fork_server.kill(after_seconds=2))
            self.load_error = self._fork_server.load_error
        if report:
            code, was_killed = report.split()
            process_exit = ProcessExit(int(code), killed_by_watchdog=was_killed == b"1")
        for resource in (self._work, self._stops, self._control):
            resource.close()
        for pipe in (self._stdout, self._stderr):
            if self._spares_programs:
                pipe.close_at_end()
            else:
                pipe.close()
        self._relay.end_all_lines()
        self._events.remove_recipient(self._recipient, has_crashed=not was_asked and not self.retired.is_set())
        self._end_remaining(process_exit, was_asked)
        return process_exit

    def _terminate(self, attempt: Attempt) -> None:
        if attempt.requested_signal is not None:
            # Celery sends only the signal that was asked for, however long the task then takes.
            attempt.kill_at = math.inf
        if self._stop_signal is not None:
            number = attempt.requested_signal or self._stop_signal
            self._shared.is_terminated = True
            with suppress(ProcessLookupError):
                os.kill(self._pid, number)
        elif attempt.requested_signal is not None:
            _logger.warning("As in Celery, a thread can't be terminated, so %s runs on.", attempt)

    def _spawn(self, environment: Mapping[str, str], load: messages.Load) -> None:
        shared_fd = host.anonymous_file()
        os.ftruncate(shared_fd, shared_state.SIZE_BYTES)
        self._shared = shared_state.SharedState(shared_fd)
        self._shared.deadline = math.inf
        self.update_contact()
        control, their_control = _socket_pair()
        work, their_work = _socket_pair()
        stops, their_stops = _socket_pair()
        stdout, their_stdout = os.pipe()
        stderr, their_stderr = os.pipe()
        inherited = (shared_fd, their_control, their_work, their_stops)
        if self._fork_server:
            self._fork_server.fork([*inherited, their_stdout, their_stderr])
        else:
            child = synod_launcher.command("synod.worker.child", str(their_work), str(their_stops), str(shared_fd))
            with process_tree.stop_signals_blocked():
                # In a session of its own, the watchdog gets neither Ctrl-C nor Ctrl-Z from the supervisor's terminal.
                self._watchdog = subprocess.Popen(
                    [*process_tree.WATCHDOG_COMMAND, str(their_control), str(shared_fd), *child],
                    stdin=subprocess.DEVNULL,
                    stdout=their_stdout,
                    stderr=their_stderr,
                    pass_fds=(*inherited, load.worker_file_fd, load.secrets_fd),
                    env=environment,
                    start_new_session=True,
                )
            self._shared.watchdog_pid = self._watchdog.pid
        for fd in (*inherited, their_stdout, their_stderr):
            os.close(fd)
        self._control = socket.socket(fileno=control)
        self._control.setblocking(False)
        self._work = Pipe(work, self._receive)
        self._stops = Pipe(stops)
        self._stdout = Pipe(stdout, partial(self._process_output, is_stderr=False))
        self._stderr = Pipe(stderr, partial(self._process_output, is_stderr=True))
        self._poll_output = poller(stdout, stderr)

    def _receive(self, data: bytes) -> None:
        self._received += data
        while (message := messages.take_message(self._received)) is not None:
            match message:
                case messages.Finished():
                    self._finished(message)
                case messages.JournalWrite():
                    self._write_journal(message)
                case messages.TryAnnounced() if message.key in self.attempts:
                    open_tries = self.attempts[message.key].open_tries
                    if message.fields is None:
                        open_tries.pop(message.name, None)
                    else:
                        open_tries[message.name] = OpenTry(*message.fields)
                        self.attempts[message.key].has_unused_start = False
                case messages.Chunk():
                    self._chunks[message.number].append(message.data)
                case messages.Download():
                    self._download(message)
                case messages.Upload():
                    self._upload(message)
                case messages.Cleared():
                    self._cleared(message.key)
                case messages.SecretWork():
                    self._keep_masks(message.keys)
                case messages.Retire():
                    self._retire_requested(message)
                case messages.Note() if message.key in self.attempts:
                    self._on_note(self.attempts[message.key], message)
                case messages.Output(key=messages.LISTENERS_KEY):
                    self._relay.write(
                        self._recipient.author, message.data, is_stderr=message.is_stderr, key=message.key
                    )
                case messages.Output():
                    self._log(self.attempts.get(message.key), message.data, message.is_stderr, message.key)
                case messages.Notified():
                    self._relay.end_lines_of(self._recipient.author)
                    self._events.acknowledged(self._recipient)
                case messages.Sources():
                    self._on_sources(message.roots)
                case messages.LoadFailed():
                    self.load_error = message.traceback
                    # A thread that the import has started could keep the process alive.
                    self.kill()
                case messages.Ready():
                    self._read_output()
                    self._relay.end_lines_of(None)
                    self.has_loaded = True
                    self._pid = message.pid
                    self._stop_signal = message.stop_signal
                    if self._fork_server:
                        self._fork_server.has_loaded = True
                    self._limits.set_defaults(message.max_jobs, message.max_memory_bytes)
                    self._limits.check_imports(message.pid)
                    self._handlers = message.queue_by_handler.keys()
                    self._shared.loop_ran_at = time.monotonic()
                    self._async_handlers = message.async_handlers
                    self._handlers_with_retry_for = message.handlers_with_retry_for
                    self._has_sync_handlers = len(message.async_handlers) < len(message.queue_by_handler)
                    self._events.add_recipient(self._recipient, message.observed_outcomes)
                    self._on_ready(message)

    def _write_journal(self, message: messages.JournalWrite) -> None:
        def pass_on(answer: wire.JournalAnswer) -> None:
            # The socket of a process that has ended is closed.
            if not self._is_killed:
                self._stops.write(messages.encode(messages.JournalAnswer(message.number, answer.SerializeToString())))

        if attempt := self.attempts.get(message.key):
            self._on_write(attempt, wire.JournalWrite.FromString(message.write), pass_on)
        else:
            pass_on(wire.JournalAnswer(outcome=wire.JOURNAL_OUTCOME_STALE))

    def _start_answered(self, key: int, answer: wire.JournalAnswer) -> None:
        # The socket of a process that has ended is closed.
        if not self._is_killed:
            is_recorded = answer.outcome == wire.JOURNAL_OUTCOME_ACCEPTED
            self._stops.write(messages.encode(messages.StartAnswered(key, is_recorded)))

    def _download(self, request: messages.Download) -> None:
        attempt = self.attempts.get(request.key)
        if attempt is None:
            self._answer_transfer(request.number, _ATTEMPT_ENDED)
            return

        def pass_on(value: Value | ValueProblem) -> None:
            if isinstance(value, Value) and not self._is_killed:
                if self._events.has_listeners and value.sha256 == attempt.assignment.spec.handler.payload_ref.sha256:
                    attempt.stored_payload = value
                self._stops.enqueue(value.to_messages(request.number))
            self._answer_transfer(request.number, value)

        self._transfers.download(attempt, ValueRef(request.sha256, request.size_bytes), pass_on)

    def _upload(self, request: messages.Upload) -> None:
        value = Value(request.sha256, self._chunks.pop(request.number), request.value_sizes)
        answer = partial(self._answer_transfer, request.number)
        if attempt := self.attempts.get(request.key):
            self._transfers.upload(attempt, value, answer, keeps_trying=request.keeps_trying)
        else:
            answer(_ATTEMPT_ENDED)

    def _answer_transfer(self, number: int, value: Value | ValueProblem) -> None:
        # The socket of a process that has ended is closed.
        if not self._is_killed:
            problem = tuple(value) if isinstance(value, ValueProblem) else None
            self._stops.enqueue([messages.Transferred(number, problem)])

    def _finished(self, finished: messages.Finished) -> None:
        self._read_output()
        attempt = self.attempts[finished.key]
        attempt.has_cleaned_up = finished.has_cleaned_up
        if finished.large_value is not None:
            number, sha256 = finished.large_value
            attempt.large_value = Value(sha256, self._chunks.pop(number))
        if attempt.requested_signal is not None:
            # The signal may have ended the task before its process has read the request to stop.
            finished = finished._replace(saw_stop=True)
        end = outcome.of_handler(finished, attempt.stop_cause)
        # A handler that returned before it saw its timeout has succeeded as far as the child knows.
        is_late = finished.may_have_background_work and end.outcome != wire.ATTEMPT_STATE_SUCCEEDED
        if finished.has_leftovers or is_late:
            attempt.deferred_end = end
            attempt.kill_at = min(attempt.kill_at, time.monotonic() + attempt.grace_seconds)
            if is_late:
                self._retire(f"{attempt} timed out, and may have left work running")
        else:
            self._release(finished.key, end)
        self._exit_if_done()

    def _cleared(self, key: int) -> None:
        attempt = self.attempts[key]
        assert attempt.deferred_end is not None, "only a finished attempt is cleared"
        self._read_output()
        # The process may still hold the attempt's locks, so the report waits if the process is about to end anyway.
        is_stopping = self.retired.is_set() and attempt.stop_cause == "stopped"
        if not (self._is_killed or self._exits_soon or is_stopping):
            self._release(key, attempt.deferred_end)

    def _release(self, key: int, end: wire.AttemptEnd) -> None:
        if self.attempts[key].secret_mask is not None:
            # An unfinished line of one of its programs still needs the mask.
            self._relay.end_lines_of(None)
        attempt = self.attempts.pop(key)
        self.update_deadline()
        # An attempt without a log has printed nothing.
        if attempt.log is not None:
            self._relay.end_lines_of(attempt.author)
        # This comes first, because `on_end` hands out the next attempt.
        if excess := self._limits.job_excess(self._last_key) or self._limits.memory_excess(self._pid):
            self.replace(excess)
        self._report(attempt, end)

    def _report(self, attempt: Attempt, end: wire.AttemptEnd) -> None:
        names = self._handlers_with_retry_for
        if names and attempt.assignment.spec.handler.handler in names:
            outcome.apply_retry_for(end)
        self._on_end(attempt, end)

    def _retire_requested(self, request: messages.Retire) -> None:
        attempt = None if request.key is None else self.attempts.get(request.key)
        reason = f"{attempt or 'an earlier attempt'} {request.reason}"
        if request.is_routine:
            self.replace(reason, logging.DEBUG)
            return
        if attempt is not None:
            attempt.has_certain_leftovers = request.is_certain
        self._exits_soon = not request.has_background_work and not self._running()
        self._retire(reason)
        self._exit_if_done()

    def _retire(self, reason: str, *, at_once: bool = False, level: int = logging.WARNING) -> None:
        if not self._is_ending:
            _logger.log(level, "A child process is being replaced, because %s.", reason)
            self._is_ending = True
            self._retired_at = time.monotonic()
            if not at_once:
                self.retired.set()
        if at_once:
            self.kill()

    def _exit_if_done(self) -> None:
        if self.retired.is_set() and self._kill_at == math.inf and not self._running():
            self._kill_at = time.monotonic() + _BACKGROUND_WAIT_SECONDS
            if self._is_planned:
                self._spared_until = time.monotonic() + _PLANNED_EXIT_SECONDS
            self._work.write(messages.encode(messages.Exit(is_replaced=True, is_routine=self._is_planned)))

    def _end_leftovers(self, attempt: Attempt, now: float) -> None:
        """The attempt's grace is over. Other attempts get more time, because the kill makes them start again."""
        neighbours = self._running()
        if self.retired.is_set():
            self.end_background_work()
        self._retire(f"{attempt} left work that does not stop", at_once=not neighbours)
        # When the worker stops, the other attempts have been asked to stop too.
        wait_seconds = 0 if attempt.stop_cause == "stopped" else _NEIGHBOUR_WAIT_SECONDS
        if now >= attempt.kill_at + wait_seconds and attempt.has_certain_leftovers:
            modes = {neighbour.assignment.spec.mode for neighbour in neighbours}
            # Such a job could not start again.
            if wire.EXECUTION_MODE_AT_MOST_ONCE not in modes:
                self.kill()

    def _running(self) -> list[Attempt]:
        """The attempts whose handlers have not returned."""
        return [attempt for attempt in self.attempts.values() if attempt.deferred_end is None]

    def _blocked_seconds(self) -> float:
        return time.monotonic() - self._shared.loop_ran_at

    def _read_output(self) -> None:
        # Most attempts print nothing, and asking is cheaper than two reads that fail.
        if self._poll_output(0):
            self._stdout.read_available()
            self._stderr.read_available()

    def _process_output(self, data: bytes, *, is_stderr: bool) -> None:
        owner = next(iter(self.attempts.values())) if len(self.attempts) == 1 else None
        if self._leftover_masks and self._concurrency > 1:
            # The log of that attempt doesn't mask the secrets of the attempts that have shared the process with it.
            owner = None
        self._log(owner, data, is_stderr)

    def _mask_of_process(self) -> SecretMask | None:
        """Covers each secret payload that code in the process may still print."""
        running = (attempt.secret_mask for attempt in self.attempts.values())
        return combine_masks([*running, *self._leftover_masks.values()])

    def _keep_masks(self, keys: list[int]) -> None:
        # What the work that is over has printed still needs its mask.
        self._read_output()
        self._relay.end_lines_of(None)
        masks = {key: attempt.secret_mask for key, attempt in self.attempts.items() if attempt.secret_mask}
        masks |= self._leftover_masks
        self._leftover_masks = {key: masks[key] for key in keys}

    def _log(self, attempt: Attempt | None, data: bytes, is_stderr: bool, key: int | None = None) -> None:
        """Output that belongs to no attempt, such as what an import prints, goes only to the worker's own output."""
        if attempt is not None:
            attempt.open_log().append(data, is_stderr=is_stderr)
        self._relay.write(attempt.author if attempt else None, data, is_stderr=is_stderr, key=key)

    def _end_remaining(self, process_exit: ProcessExit, was_asked: bool) -> None:
        attempts, self.attempts = self.attempts, {}
        started = {key for key in attempts if key <= self._shared.started_key}
        for key, attempt in attempts.items():
            if key not in started:
                attempt.started_at_ms = None
            if attempt.deferred_end is not None:
                end = attempt.deferred_end
            elif attempt.stop_cause is not None:
                end = outcome.of_stop(attempt.stop_cause, "the handler had not returned when its process was ended")
            elif key not in started:
                self._on_end(attempt, None)
                continue
            elif was_asked:
                end = outcome.lost("its process was killed to stop another attempt")
            elif process_exit.killed_by_watchdog:
                end = outcome.of_stop("lease_lapsed")
            elif len(started) == 1 and self._shared.has_background_work:
                # The next attempt gets a new process. If it crashes that one too, it is blamed.
                end = outcome.lost(f"its process, which also ran background work of an earlier job, {process_exit}")
            elif len(started) == 1:
                end = outcome.of_crash(process_exit)
            else:
                # Nothing shows which of the attempts caused the crash, so none of them is blamed.
                end = outcome.lost(f"the process that {len(started)} attempts shared {process_exit}")
            self._report(attempt, end)


def _socket_pair() -> tuple[int, int]:
    ours, theirs = socket.socketpair()
    return ours.detach(), theirs.detach()
