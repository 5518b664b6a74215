"""The supervisor of `--celery`, which starts and stops as `celery worker` does. It doesn't import Celery."""

import asyncio
import logging
import os
import signal
from collections import Counter
from dataclasses import replace
from typing import Any

from synod.worker.core import messages
from synod.worker.core.child_process import ChildProcess
from synod.worker.core.errors import WorkerError
from synod.worker.core.node_names import NODE_NAME_LABEL, PREFIX_LABEL, claim_default_name, claim_name
from synod.worker.core.supervisor import EXIT_TIMEOUT_SECONDS, Supervisor, Urgency
from synod.worker.core.tasks import race
from synod.worker.core.termination import signal_in
from synod.worker.generated import wire

_logger = logging.getLogger("synod.worker")


class CelerySupervisor(Supervisor):
    """Its fork server is Celery's main process."""

    _signals = (signal.SIGTERM, signal.SIGINT, signal.SIGQUIT, signal.SIGHUP, signal.SIGUSR1, signal.SIGUSR2)

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self._has_claimed_name = not self._options.hostname
        if not self._options.hostname:
            name = claim_default_name(self._options.addresses, self._options.celery_queue_prefix)
            self._options = replace(self._options, hostname=name)
        self._pool.is_held = self._options.preload
        self._pool.starts_successors_early = False
        self._is_on_terminal = os.isatty(1)
        self._has_connected = False
        self._knows_pool_size = asyncio.Event()
        self._is_cold = False
        self._soft_shutdown_seconds = 0.0
        self._own_signals: Counter[int] = Counter()
        self._forwarded_signals: Counter[int] = Counter()

    def welcomed(self, welcome: wire.Welcome, address: str) -> None:
        super().welcomed(welcome, address)
        if self._fork_server and not self._has_connected:
            self._fork_server.send(messages.Connected())
        self._has_connected = True

    def received(self, response: wire.SessionResponse, address: str) -> None:
        if reasons := response.cancellations.reasons:
            for attempt in self.attempts():
                if reason := reasons.get(attempt.assignment.job_id):
                    attempt.requested_signal = signal_in(reason)
        super().received(response, address)

    async def _keep_children(self) -> None:
        if self._options.has_default_processes:
            # The first child reports how many the application's settings ask for.
            await race(self._pool.run(1, self._spawn), self._keep_further_children())
        else:
            await super()._keep_children()

    async def _keep_further_children(self) -> None:
        await self._knows_pool_size.wait()
        further = self._options.processes - 1
        await (self._pool.run(further, self._spawn) if further else asyncio.Future())

    def _spawn(self) -> ChildProcess:
        if self._fork_server and self._fork_server.process.poll() is not None:
            raise WorkerError(self._fork_server.load_error or "Celery's main process has died.")
        return super()._spawn()

    def _child_ready(self, ready: messages.Ready) -> None:
        self._soft_shutdown_seconds = ready.soft_shutdown_seconds
        if self._options.has_default_processes:
            self._options = replace(self._options, processes=ready.processes, has_default_processes=False)
            self.capacity = self._runner.capacity = self._options.capacity
            self._knows_pool_size.set()
        if not self._has_claimed_name:
            self._claim_given_name(ready.labels[NODE_NAME_LABEL], ready.labels.get(PREFIX_LABEL))
        super()._child_ready(ready)

    def _claim_given_name(self, name: str, prefix: str | None) -> None:
        """Takes the name as Celery has expanded it. As in Celery, a worker keeps a name that is already in use."""
        self._has_claimed_name = True
        if not claim_name(name, self._options.addresses, prefix):
            _logger.warning(
                "Another worker of this host is named %s too, and only the newer one answers to that name. "
                "Give each worker its own --hostname.",
                name,
            )

    def _received_from_fork_server(self, message: messages.Message) -> None:
        match message:
            case messages.Started():
                self._pool.is_held = False
                self._runner.dispatch()
            case messages.Signalled(number=number):
                self._forwarded_signals[number] += 1
                if self._forwarded_signals[number] > self._own_signals[number]:
                    self._handle_signal(number, has_reached_main=True)
            case messages.StopWorker():
                if message.error:
                    self._pool_error = WorkerError(message.error)
                self._has_lost_pool |= self._pool.is_held
                self._shut_down(is_cold=message.is_cold)

    def _signalled(self, number: int) -> None:
        """A signal that is sent to all of the worker's processes counts once."""
        self._own_signals[number] += 1
        if self._own_signals[number] > self._forwarded_signals[number]:
            self._handle_signal(number, has_reached_main=False)

    def _handle_signal(self, number: int, *, has_reached_main: bool) -> None:
        how = self._kind_of_shutdown(number)
        for process in [self._fork_server] if self._fork_server else self._pool.children:
            process.send(messages.Signalled(int(number), how, has_reached_main))
        if how:
            self.restarts = False
            self._shut_down(is_cold=how == "Cold")
        elif number == signal.SIGHUP and self._urgency == Urgency.NONE:
            # Closing a terminal must not restart its worker in the background.
            self.restarts = not self._is_on_terminal
            self._shut_down(is_cold=self._is_on_terminal)

    def _kind_of_shutdown(self, number: int) -> str | None:
        match number:
            case signal.SIGTERM:
                return "Cold" if self._child_environment.get("REMAP_SIGTERM") == "SIGQUIT" else "Warm"
            case signal.SIGINT:
                is_first = max(self._own_signals[number], self._forwarded_signals[number]) == 1
                return "Warm" if is_first and not self._is_cold else "Cold"
            case signal.SIGQUIT:
                return "Cold"
        return None

    def _shut_down(self, *, is_cold: bool) -> None:
        self._raise_urgency(Urgency.DRAIN)
        self._runner.give_back_waiting("the worker stopped")
        for child in self._pool.children:
            child.worker_stopping()
        if not is_cold:
            _logger.info("Warm shutdown: running tasks may finish. SIGQUIT or a second Ctrl-C terminates them.")
        elif self._is_closing:
            self._kill_processes()
        elif self._soft_shutdown_seconds and not self._is_cold:
            _logger.info("Soft shutdown: running tasks are terminated in %g s.", self._soft_shutdown_seconds)
            asyncio.get_running_loop().call_later(self._soft_shutdown_seconds, self._raise_urgency, Urgency.STOP)
        else:
            _logger.info("Cold shutdown: running tasks are terminated. Send the signal again to kill them.")
            self._raise_urgency(Urgency.KILL if self._urgency >= Urgency.STOP else Urgency.STOP)
        self._is_cold |= is_cold

    async def _close_processes(self, timeout_seconds: float) -> None:
        """After a warm shutdown, only `--stop-timeout` limits the receivers of Celery's signals."""
        if self._urgency == Urgency.DRAIN and not self._is_cold:
            timeout_seconds = max(timeout_seconds, self._options.stop_timeout_seconds)
        # The watchdogs are threads of the main process, which the application's own code may block.
        asyncio.get_running_loop().call_later(2 * timeout_seconds + EXIT_TIMEOUT_SECONDS, self._kill_processes)
        await super()._close_processes(timeout_seconds)

    def _kill_processes(self) -> None:
        self._pool.kill()
        if self._fork_server:
            self._fork_server.kill()
