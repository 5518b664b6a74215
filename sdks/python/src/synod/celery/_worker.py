"""Loads a Celery application into a process of the worker, and offers each of its tasks as a handler."""

import importlib
import sys
import threading
from collections.abc import Mapping
from datetime import timedelta
from typing import Any

from billiard.common import TERM_SIGNAL
from billiard.pool import EX_RECYCLE
from billiard.process import current_process
from celery import signals
from celery.app.utils import find_app
from celery.exceptions import ImproperlyConfigured
from celery.utils.imports import symbol_by_name
from celery.utils.nodenames import default_nodename, host_format
from kombu.utils import json

import synod
from synod.celery._broker_settings import broker_settings
from synod.celery._cancellations import Cancellations
from synod.celery._cluster import is_same_cluster, queue_prefix
from synod.celery._command_line import CommandLine, copy_flags_to_settings
from synod.celery._lifecycle import Lifecycle
from synod.celery._limit_keys import inheritance_option, load_key_function
from synod.celery._logging import complete_logging
from synod.celery._main_process import MainProcess
from synod.celery._messages import handler_name, is_task_message, queue_label, queue_name, without_prefix
from synod.celery._pool_process import PoolProcess, announce_exit
from synod.celery._program import PROGRAM_APP, application_of_program
from synod.celery._revocations import revocation_handler
from synod.celery._settings import (
    check_application,
    check_settings,
    configured_processes,
    differences_from_celery,
    version_warning,
)
from synod.celery._tries import Tries, needs_of
from synod.celery._worker_state import WorkerState
from synod.client import Client
from synod.handlers import find_handlers
from synod.models import JobSpec
from synod.worker.core.child import journal_wire  # noqa: F401 (forked children then share protobuf)
from synod.worker.core.child.application import Application
from synod.worker.core.child.link import Link
from synod.worker.core.child.process import Process
from synod.worker.core.messages import Exit, Load, Ready
from synod.worker.core.node_names import NODE_NAME_LABEL, PREFIX_LABEL

# A task that sends another task, such as the next one of its chain, waits out an outage of the cluster.
_CALL_DEADLINE = timedelta(days=1)
# The queue of a job that names none.
_DEFAULT_QUEUE = "default"


class _TaskHandler(synod.Handler[Any, None]):
    def decode_payload(self, data: bytes, *, secret: bool = False) -> Any:
        """kombu's JSON also has dates, NaN and unpaired surrogates."""
        return json.loads(data or b"{}")


def _node_name(hostname: str | None) -> str:
    """Fills in the defaults and placeholders as the option of `celery worker` does."""
    try:
        name: str = host_format(default_nodename(hostname))
    except ValueError as error:
        raise ImproperlyConfigured(f"--hostname {hostname} is invalid: use only %h, %n, %d, %i, %I and %%") from error
    return name


def _check_supervisors_cluster(addresses: list[str], load: Load) -> None:
    """Only `celery synod-worker` reads the broker's URL before it starts the supervisor."""
    if addresses and not is_same_cluster(addresses, load.addresses):
        raise ImproperlyConfigured(
            f"The broker's URL names {','.join(addresses)}, but this worker was started for "
            f"{','.join(load.addresses)}. Start it with `celery -A {load.celery} synod-worker`, "
            "or give the URL's hosts in --address."
        )


class CeleryApplication(Application):
    def __init__(self, load: Load, process: Process) -> None:
        line = CommandLine.parse(load.celery_command) if load.celery_command else None
        # Applications tell a worker from a web server by these arguments.
        sys.argv[:] = ["celery", "-A", str(load.celery), "worker", *(line.arguments if line else [])]
        if line:
            # The application then finds the same modules loaded as under Celery's command, whatever its files' names.
            importlib.import_module("celery.bin.celery")
        process.keeps_context = True
        synod.set_default_client(
            lambda: Client(**load.connection, deadline=_CALL_DEADLINE, connect_deadline=_CALL_DEADLINE)
        )
        self._app = app = application_of_program() if load.celery == PROGRAM_APP else find_app(load.celery)
        self._has_threads = load.concurrency > 1
        self._state = WorkerState(load.worker_file_fd)
        options: dict[str, Any] = line.worker_options(app) if line else {"loglevel": load.log_level}
        broker = broker_settings(app.connection_for_write())
        _check_supervisors_cluster(broker.url.addresses, load)
        check_settings(app)
        has_fixed_size = self._has_threads or not load.has_default_processes
        if has_fixed_size:
            options["concurrency"] = load.processes * load.concurrency
        elif not line:
            options["concurrency"] = configured_processes(app) or load.processes
        pool = "threads" if self._has_threads else "prefork"
        options |= {
            "hostname": _node_name(load.hostname),
            "queues": [*(options.get("queues") or []), *load.queues],
            "pool": pool,
            "pool_cls": pool,
            "use_eventloop": load.preload,
            "statedb": "",
        }
        # Creating Celery's worker imports the tasks, sets up logging and sends the signals on which other packages
        # install themselves. That worker is never started.
        self._worker = app.Worker(**options)
        # A wrong path stops the worker now, instead of breaking its first chain.
        load_key_function(broker.options.get("limit_key"))
        if (inherit := inheritance_option(broker.options)) is not None:
            process.inherit_limit_key = inherit
        self._processes = load.processes if has_fixed_size else self._worker.concurrency
        if line:
            copy_flags_to_settings(self._worker)
        signals.celeryd_after_setup.send(sender=self._worker.hostname, instance=self._worker, conf=app.conf)
        check_application(app)
        complete_logging(self._worker, process.output)
        if self._worker.purge:
            self._purge_once()

        self.labels: dict[str, str] = {}
        for queue in app.amqp.queues.consume_from:
            self.labels |= queue_label(queue)
        self._cancellations = Cancellations(self._worker, self._state, self.labels)
        tasks = map(self._handler_for, app.tasks.values())
        super().__init__(load, process, find_handlers([revocation_handler(), self._cancellations.handler, *tasks]))
        self._lifecycle = Lifecycle(self._worker, self._worker_started)
        self._pool_process = PoolProcess(self._worker, process)
        self._acts_as_main = False
        """Without a main process, the child with the index 0 takes its part."""

    def start_process(self, stops: Link) -> None:
        if self._load.preload:
            self._import_for_children()
            MainProcess(self._worker, self._lifecycle, self._process, stops).serve()
        # Applications choose a GPU or a port by this number, which Celery's pool sets.
        index = current_process().index = self._state.claim_process_index()
        self._acts_as_main = index == 0 and not self._load.preload
        self._pool_process.start()
        if self._acts_as_main:
            self._process.on_signalled = self._lifecycle.signalled
            self._lifecycle.start_before_pool()
            self._lifecycle.start_after_pool()

    def with_settings(self, ready: Ready) -> Ready:
        soft_shutdown_seconds = float(self._app.conf.get("worker_soft_shutdown_timeout") or 0)
        needs = tuple(needs_of(self._app))
        labels = self.labels | {NODE_NAME_LABEL: self._worker.hostname}
        if queue_prefix():
            labels[PREFIX_LABEL] = queue_prefix()
        ready = ready._replace(
            labels=labels, needs=needs, processes=self._processes, soft_shutdown_seconds=soft_shutdown_seconds
        )
        if self._has_threads:
            return ready
        return ready._replace(
            max_jobs=int(self._worker.max_tasks_per_child or 0) or None,
            max_memory_bytes=int(self._worker.max_memory_per_child or 0) * 1024 or None,
            stop_signal=int(TERM_SIGNAL),
        )

    def end_process(self, request: Exit) -> None:
        if self._acts_as_main:
            self._lifecycle.stop()
        if self._load.preload or request.is_replaced:
            self._pool_process.exit(EX_RECYCLE if request.is_replaced else 0)
        announce_exit(0)

    def _handler_for(self, task: Any) -> synod.Handler[Any, None]:
        def run_task(payload: Any, context: synod.Context) -> None:
            if not is_task_message(payload):
                self._check_queue(context.spec)
            Tries(self._worker, self._state, task, payload, context).run()

        return _TaskHandler(handler_name(task.name), run_task, {"retry_for": ()})

    def _check_queue(self, spec: JobSpec) -> None:
        """A job that Celery has not sent, such as a schedule's, may reach any application with a task of its name."""
        queue = spec.get("queue", _DEFAULT_QUEUE)
        if not self._is_meant_for_this_worker(queue, spec.get("worker_labels", {})):
            raise ImproperlyConfigured(
                f"The task has not run, because this worker doesn't consume the queue {queue} and may belong to "
                "another application. Give the job the worker label celery.queue/QUEUE=QUEUE, or with a queue_prefix "
                "celery.queue/PREFIX.QUEUE=QUEUE, where QUEUE is a queue of the workers that should run it."
            )

    def _is_meant_for_this_worker(self, queue: str, required_labels: Mapping[str, str]) -> bool:
        if queue_prefix() and without_prefix(queue) == queue:
            # Outside the prefix, only a label that no other application's worker has can choose this worker.
            return any(label == PREFIX_LABEL or label in self.labels for label in required_labels)
        return bool(required_labels) or queue in map(queue_name, (_DEFAULT_QUEUE, *self.labels.values()))

    def _purge_once(self) -> None:
        """Without a main process, each process of the pool comes here, including those that replace others."""
        with self._state.locked() as values:
            if not values.get("has purged"):
                self._worker.purge_messages()
                values["has purged"] = True

    def _import_for_children(self) -> None:
        """Each child would otherwise import its own copy of what these objects need."""
        synod.default_client()
        self._app.backend.as_uri()
        for task in self._app.tasks.values():
            symbol_by_name(task.Request)

    def _worker_started(self) -> None:
        threading.Thread(target=self._cancellations.watch, name="synod-worker-cancellations", daemon=True).start()
        stderr = self._process.output.stderr
        if not self._worker.quiet:
            print(f"Celery's queues: {', '.join(self.labels.values())}", file=stderr)
        has_flags = bool(self._load.celery_command)
        for difference in differences_from_celery(self._app, has_threads=self._has_threads, has_celery_flags=has_flags):
            print(f"warning: {difference}", file=stderr)
        if warning := version_warning():
            print(f"warning: {warning}", file=stderr)
