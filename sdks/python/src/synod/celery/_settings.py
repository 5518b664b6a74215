"""Finds what an application asks of Celery's own worker and broker, and doesn't get here.

tests/test_celery_settings.py accounts for every other setting, task option and signal that Celery has.
"""

from collections.abc import Iterator
from typing import Any

import celery
from celery import Task, bootsteps, signals
from celery.app.defaults import DEFAULTS
from celery.exceptions import ImproperlyConfigured
from celery.utils.imports import symbol_by_name
from celery.worker.state import REVOKE_EXPIRES
from kombu.transport.base import to_rabbitmq_queue_arguments

from synod.celery._broker_settings import (
    OBEYED_OPTIONS,
    broker_settings,
    check_queue_arguments,
    require_choice_of_prefix,
)
from synod.celery._cluster import join_cluster
from synod.celery._limits import NO_LIMITS_IN_THREADS
from synod.celery._result_backend import check_result_backend
from synod.celery._revocations import REVOCATION_LIFETIME
from synod.celery._transport import Transport

NEWEST_TESTED_CELERY = (5, 7)

_NO_CONSUMER = "Celery's consumer doesn't run"

ADVICE_BY_SETTING = {
    "broker_use_ssl": "set SYNOD_TLS_CA",
    "worker_agent": _NO_CONSUMER,
    "worker_autoscaler": "use --processes",
    "worker_enable_remote_control": "access tokens decide who may revoke tasks",
    "worker_pool": "use --processes, and --concurrency for threads",
    "worker_pool_restarts": "use --reload",
    "worker_pool_start_method": "use --no-preload",
}

UNSENT_SIGNALS = ("task_rejected", "task_unknown")


def check_settings(app: Any) -> None:
    """Raises ImproperlyConfigured if tasks or their results would go astray. Also joins the URL's cluster."""
    for connection in (app.connection_for_write(), app.connection_for_read()):
        settings = broker_settings(connection)
        if not isinstance(connection.transport, Transport):
            raise ImproperlyConfigured("Remove broker_transport, which names the transport of another broker")
        join_cluster(settings)
    check_result_backend(app)
    if str(app.backend_cls or app.conf.result_backend).partition(":")[0] == "rpc":
        raise ImproperlyConfigured("The result_backend rpc:// needs a message broker: use a database, Redis or none")
    if app.conf.task_protocol != 2:
        raise ImproperlyConfigured("Set task_protocol to 2, which is Celery's default")
    if app.conf.control_exchange != DEFAULTS["control_exchange"]:
        require_choice_of_prefix(settings, "control_exchange")
    if app.conf.worker_consumer != DEFAULTS["worker_consumer"]:
        raise ImproperlyConfigured(f"Remove worker_consumer, because {_NO_CONSUMER}. A task's Request class does run.")
    if REVOCATION_LIFETIME.total_seconds() < REVOKE_EXPIRES:
        raise ImproperlyConfigured(
            "Remove CELERY_WORKER_REVOKE_EXPIRES: a revocation lasts three hours. "
            "It cancels a task that has been sent by then, however long that task's countdown is."
        )


def check_application(app: Any) -> None:
    """Raises ImproperlyConfigured for tasks, queues and bootsteps that would go wrong. Call it after their imports."""
    for step in map(symbol_by_name, app.steps["consumer"]):
        if issubclass(step, bootsteps.ConsumerStep):
            raise ImproperlyConfigured(
                f"The bootstep {step.name} would get no messages, because Synod carries only tasks: "
                "remove it, and consume its messages from their broker in a program of their own"
            )
    for queue in app.amqp.queues.values():
        limits = {name: getattr(queue, name) for name in ("max_length", "max_length_bytes", "message_ttl")}
        check_queue_arguments(queue.name, to_rabbitmq_queue_arguments(queue.queue_arguments or {}, **limits))
    for task in app.tasks.values():
        if task.Strategy != Task.Strategy:
            raise ImproperlyConfigured(
                f"The task {task.name} would run without its Strategy, because {_NO_CONSUMER}: "
                "make it an ordinary task, or move it to an application that stays on your old broker"
            )
        if task.acks_late and app.conf.worker_cancel_long_running_tasks_on_connection_loss:
            raise ImproperlyConfigured(
                "Synod can't obey worker_cancel_long_running_tasks_on_connection_loss: a worker that is cut off goes "
                f"on with {task.name}, which may start elsewhere too. Remove the setting if that is safe, "
                "and otherwise the task's acks_late."
            )


def configured_processes(app: Any) -> int | None:
    """With another pool than prefork, `worker_concurrency` counts threads or greenlets, of which there may be many."""
    if app.conf.worker_pool not in ("prefork", "processes"):
        return None
    text = str(app.conf.worker_concurrency).strip()
    # As in Celery, any other value, such as "auto", stands for the number of processors.
    return int(text) if text.isdecimal() else None


def version_warning() -> str | None:
    major, minor = NEWEST_TESTED_CELERY
    if tuple(map(int, celery.__version__.split(".")[:2])) <= (major, minor):
        return None
    return (
        f"Celery {celery.__version__} is newer than the tested versions, and Synod uses its internals: "
        f'upgrade Synod, or install "celery<{major}.{minor + 1}"'
    )


def differences_from_celery(app: Any, *, has_threads: bool, has_celery_flags: bool = False) -> Iterator[str]:
    conf = app.conf
    for name, advice in ADVICE_BY_SETTING.items():
        if conf.get(name) != DEFAULTS.get(name) and not (has_celery_flags and name == "worker_pool"):
            yield f"Celery's setting {name} has no effect: {advice}"
    for name in sorted(conf.broker_transport_options.keys() - OBEYED_OPTIONS):
        yield f"{name} in broker_transport_options has no effect"
    for name in UNSENT_SIGNALS:
        if getattr(signals, name).receivers:
            yield f"Celery's signal {name} is never sent"
    for queue in app.amqp.queues.values():
        if queue.exchange and queue.exchange.type == "fanout":
            yield f"the broadcast queue {queue.alias or queue.name} in task_queues gets no tasks"
    has_max_priority = any("x-max-priority" in (queue.queue_arguments or {}) for queue in app.amqp.queues.values())
    if has_max_priority and "priority_order" not in broker_settings(app.connection_for_write()).options:
        yield (
            "priority 0 goes first, as on Redis, despite task_queue_max_priority or x-max-priority: "
            "add priority_order=rabbitmq to the broker's URL"
        )
    has_limits = any(task.time_limit or task.soft_time_limit for task in app.tasks.values())
    if has_threads and (has_limits or conf.task_time_limit or conf.task_soft_time_limit):
        yield NO_LIMITS_IN_THREADS
