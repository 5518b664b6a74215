"""Loads a Celery application into a process of the worker, and offers each of its tasks as a handler."""

import logging
import os
import sys
import threading
from datetime import timedelta
from typing import Any

from billiard.process import current_process
from celery import signals
from celery.app import trace
from celery.app.utils import find_app
from kombu.utils import json

import synod
from synod.celery._cancellations import Cancellations
from synod.celery._messages import handler_name, queue_label
from synod.celery._revocations import revocation
from synod.celery._settings import check_settings, differences_from_celery
from synod.celery._tries import Tries
from synod.celery._worker_state import WorkerState
from synod.client import Client
from synod.handlers import find_handlers
from synod.worker.core.child import journal_wire  # noqa: F401 (forked children then share protobuf)
from synod.worker.core.messages import Load

# A task that sends another task, such as the next one of its chain, waits out an outage of the cluster.
_CALL_DEADLINE = timedelta(days=1)


class _TaskHandler(synod.Handler[Any, None]):
    def decode_payload(self, data: bytes, *, secret: bool = False) -> Any:
        """kombu's JSON also has dates, NaN and unpaired surrogates."""
        return json.loads(data or b"{}")


class Application:
    def __init__(self, load: Load) -> None:
        synod.set_default_client(
            lambda: Client(**load.connection, deadline=_CALL_DEADLINE, connect_deadline=_CALL_DEADLINE)
        )
        self._app = app = find_app(load.celery)
        self._has_threads = load.concurrency > 1
        self._state = WorkerState(load.worker_file_fd)
        check_settings(app)
        # Creating Celery's worker imports the tasks, sets up logging and sends the signals on which other packages
        # install themselves. That worker is never started.
        pool = "threads" if self._has_threads else "prefork"
        self._worker = app.Worker(queues=load.queues, loglevel=load.log_level, pool_cls=pool, statedb="")
        signals.celeryd_after_setup.send(sender=self._worker.hostname, instance=self._worker, conf=app.conf)
        _log_to_attempts()

        self.labels: dict[str, str] = {}
        for queue in app.amqp.queues.consume_from:
            self.labels |= queue_label(queue)
        self._cancellations = Cancellations(self._worker, self._state, self.labels)
        tasks = map(self._handler_for, app.tasks.values())
        self.handlers = find_handlers([revocation, self._cancellations.handler, *tasks])
        synod.on_process_start(self._start_process)
        synod.on_process_stop(self._stop_process)

    def _handler_for(self, task: Any) -> synod.Handler[Any, None]:
        def run_task(payload: Any, context: synod.Context) -> None:
            Tries(self._worker, self._state, task, payload, context).run()

        return _TaskHandler(handler_name(task.name), run_task, {"retry_for": ()})

    def _start_process(self) -> None:
        app, hostname = self._app, self._worker.hostname
        # Applications choose a GPU or a port by this number, which Celery's pool sets.
        current_process().index = self._state.claim_process_index()
        app.loader.init_worker_process()
        signals.worker_process_init.send(sender=hostname)
        for name, task in app.tasks.items():
            task.__trace__ = trace.build_tracer(name, task, app.loader, hostname, app=app)
        threading.Thread(target=self._cancellations.watch, name="synod-worker-cancellations", daemon=True).start()
        with self._state.locked() as values:
            is_first = "has_started" not in values
            values["has_started"] = True
        if is_first:
            print(f"Celery's queues: {', '.join(self.labels.values())}", file=sys.stderr)
            for difference in differences_from_celery(app, has_threads=self._has_threads):
                print(f"warning: {difference}", file=sys.stderr)
            signals.worker_ready.send(sender=self._worker.consumer)

    def _stop_process(self) -> None:
        signals.worker_process_shutdown.send(sender=self._worker.hostname, pid=os.getpid(), exitcode=0)


def _log_to_attempts() -> None:
    """Celery logs to the original stderr, which can't tell the attempts of a shared process apart."""
    for handler in (*logging.root.handlers, *logging.getLogger("celery.task").handlers):
        if isinstance(handler, logging.StreamHandler) and handler.stream is sys.__stderr__:
            handler.setStream(sys.stderr)
