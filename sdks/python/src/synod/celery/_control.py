"""Answers Celery's remote commands from what the cluster knows, so a busy worker answers as quickly as an idle one."""

from __future__ import annotations

import signal
from collections.abc import Callable
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from billiard.common import TERM_SIGNAME
from celery import platforms
from celery.utils.functional import maybe_list

import synod
from synod.celery._messages import QUEUE_LABEL_PREFIX, TASK_LABELS, TaskMessage
from synod.celery._revocations import revoke

if TYPE_CHECKING:
    from synod.models import Job, Worker


def run_command(command: dict[str, Any]) -> list[dict[str, object]]:
    """Returns each worker's reply under its node name, if the command asks for replies."""
    method, arguments = command["method"], command["arguments"]
    if method not in _REPLIES:
        raise NotImplementedError(f"Synod has no remote command {method}, but only {', '.join(_REPLIES)}")
    if method == "revoke":
        terminate_with = _signal_number(arguments.get("signal") or TERM_SIGNAME) if arguments.get("terminate") else None
        for task_id in filter(None, maybe_list(arguments["task_id"]) or []):
            revoke(str(task_id), terminate_with=terminate_with)
    nodes = _nodes() if "reply_to" in command else {}
    return [{name: _REPLIES[method](nodes[name])} for name in command["destination"] or nodes if name in nodes]


def _signal_number(name: str | int) -> int:
    if name in (9, "KILL", "SIGKILL"):
        # A sender on Windows doesn't know this signal.
        return 9
    with suppress(AttributeError, TypeError):
        if (number := platforms.signals.signum(name)) in signal.valid_signals():
            return number
    raise ValueError(f"There is no signal {name!r}: give a number, or a name such as SIGTERM")


def _nodes() -> dict[str, Worker]:
    """The newest worker of a host has Celery's default node name, and any other is named after its id."""
    nodes: dict[str, Worker] = {}
    for worker in sorted(synod.default_client().workers(), key=lambda worker: -worker.incarnation):
        if worker.state == "online" and _queues(worker):
            name = f"celery@{worker.host}"
            nodes[f"{worker.worker_id}@{worker.host}" if name in nodes else name] = worker
    return nodes


def _queues(worker: Worker) -> list[dict[str, str]]:
    return [{"name": queue} for label, queue in worker.labels.items() if label.startswith(QUEUE_LABEL_PREFIX)]


def _held_jobs(worker: Worker) -> list[Job]:
    """Returns the jobs in the order in which the worker starts them, so those beyond its capacity are prefetched.

    Their states can't tell, because a worker reports the start of a short task only with its end.
    """
    jobs = synod.default_client().list(worker=worker.worker_id, labels=TASK_LABELS, states=["assigned", "running"])
    held = (job for job in jobs if job.attempts[-1].worker_id == worker.worker_id)
    return sorted(held, key=lambda job: job.attempts[-1].fencing_token)


def _active_tasks(worker: Worker) -> list[dict[str, object]]:
    return [_task_info(job) for job in _held_jobs(worker)[: worker.capacity]]


def _reserved_tasks(worker: Worker) -> list[dict[str, object]]:
    return [_task_info(job) | {"time_start": None} for job in _held_jobs(worker)[worker.capacity :]]


def _task_info(job: Job) -> dict[str, object]:
    message = TaskMessage.of_job(job)
    # Decoding another format, such as pickle, could run the sender's code in this process.
    if message.content_type == "application/json":
        args, kwargs, _ = message.to_kombu({message.content_type}).payload
    else:
        args, kwargs = message.headers["argsrepr"], message.headers["kwargsrepr"]
    return {
        "id": message.task_id,
        "name": message.headers["task"],
        "type": message.headers["task"],
        "args": args,
        "kwargs": kwargs,
        "time_start": job.attempts[-1].assigned_at.timestamp(),
    }


_REPLIES: dict[str, Callable[[Worker], object]] = {
    "ping": lambda _: {"ok": "pong"},
    "revoke": lambda _: {"ok": "tasks flagged as revoked"},
    "active": _active_tasks,
    "reserved": _reserved_tasks,
    "active_queues": _queues,
    "registered": lambda worker: [name for name in worker.handlers if not name.startswith("celery.")],
    "stats": lambda worker: {"pool": {"max-concurrency": worker.capacity}},
}
