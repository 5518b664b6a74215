"""Runs the application's bootsteps, and sends the signals that concern the worker as a whole."""

import logging
import signal
from collections.abc import Callable
from itertools import takewhile
from typing import Any

from celery import signals
from celery.worker.components import Pool

from synod.celery._beat import Beat
from synod.worker.core.messages import Signalled

_logger = logging.getLogger("synod.celery")

_HEARTBEAT_SECONDS = 2


class Lifecycle:
    def __init__(self, worker: Any, on_start: Callable[[], None]) -> None:
        self.is_cold = False
        self._is_stopping = False
        self._worker = worker
        self._consumer = worker.consumer
        self._on_start = on_start
        self._beat: Beat | None = None
        before_pool = list(takewhile(lambda step: not isinstance(step, Pool), worker.steps))
        self._early_steps = _startable(before_pool)
        self._late_steps = _startable(worker.steps[len(before_pool) :])
        self._consumer_steps = _startable(self._consumer.steps)
        # Celery's blueprints stop the steps in these lists, so the lists hold only those that have started.
        worker.steps, self._consumer.steps = [], []

    def start_before_pool(self) -> None:
        for step in self._early_steps:
            _start(step, self._worker)

    def start_after_pool(self) -> None:
        worker, consumer = self._worker, self._consumer
        # Beat comes before any new thread, whose locks would stay held in the fork.
        if worker.beat and not self._is_stopping:
            self._beat = Beat(worker)
        self._on_start()
        for step in self._late_steps:
            _start(step, worker)
        for step in self._consumer_steps:
            try:
                _start(step, consumer)
            except Exception:
                _logger.exception("The bootstep %s is left out. It may need Celery's consumer to run.", step.name)
        if worker.hub:
            worker.register_with_event_loop(worker.hub)
            consumer.register_with_event_loop(worker.hub)
        if signals.heartbeat_sent.receivers:
            signals.heartbeat_sent.send(sender=consumer)
            worker.timer.call_repeatedly(_HEARTBEAT_SECONDS, signals.heartbeat_sent.send, (consumer,))
        consumer.on_ready()

    def signalled(self, message: Signalled) -> None:
        if message.how:
            self._is_stopping = True
            if self._beat:
                self._beat.request_stop()
            self.is_cold |= message.how == "Cold"
            name = signal.Signals(message.number).name
            exit_code = 0 if (name, message.how) == ("SIGTERM", "Warm") else 1
            sender = self._worker.hostname
            signals.worker_shutting_down.send(sender=sender, sig=name, how=message.how, exitcode=exit_code)

    def stop(self) -> None:
        worker, consumer = self._worker, self._consumer
        if self._beat:
            self._beat.stop()
        worker.on_close()
        for parent in (worker, consumer):
            parent.blueprint.send_all(parent, "close", reverse=False, propagate=False)
        consumer.blueprint.send_all(consumer, "stop", propagate=False)
        worker.blueprint.send_all(worker, "terminate" if self.is_cold else "stop", propagate=False)
        consumer.blueprint.send_all(consumer, "shutdown", propagate=False)
        if not self.is_cold:
            signals.worker_shutdown.send(sender=worker)


def _startable(steps: list[Any]) -> list[Any]:
    """Leaves out Celery's own steps."""
    return [step for step in steps if not type(step).__module__.startswith("celery.")]


def _start(step: Any, parent: Any) -> None:
    step.start(parent)
    parent.steps.append(step)
