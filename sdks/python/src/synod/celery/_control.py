"""Answers Celery's remote commands from what the cluster knows, so a busy worker answers as quickly as an idle one."""

from __future__ import annotations

import re
import signal
from collections import Counter
from collections.abc import Callable
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from billiard.common import TERM_SIGNAME
from celery import platforms
from celery.utils.functional import maybe_list

import synod
from synod.celery._messages import QUEUE_LABEL_PREFIX, TASK_LABELS, TaskMessage
from synod.celery._revocations import revoke
from synod.worker.core.node_names import NODE_NAME_LABEL

if TYPE_CHECKING:
    from synod.models import Job, JobState, Worker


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
    reachable = _sole_workers(nodes) | nodes
    return [{name: _REPLIES[method](reachable[name])} for name in command["destination"] or nodes if name in reachable]


def _signal_number(name: str | int) -> int:
    if name in (9, "KILL", "SIGKILL"):
        # A sender on Windows doesn't know this signal.
        return 9
    with suppress(AttributeError, TypeError):
        if (number := platforms.signals.signum(name)) in signal.valid_signals():
            return number
    raise ValueError(f"There is no signal {name!r}: give a number, or a name such as SIGTERM")


def _nodes() -> dict[str, Worker]:
    """Among workers with the same node name, the newest has it, and any other is named after its id."""
    nodes: dict[str, Worker] = {}
    for worker in sorted(synod.default_client().workers(), key=lambda worker: -worker.incarnation):
        if worker.state == "online" and _queues(worker):
            name = _node_name(worker)
            nodes[f"{worker.worker_id}@{worker.host}" if name in nodes else name] = worker
    return nodes


def _node_name(worker: Worker) -> str:
    """A worker before version 0.7 has no such label, and always has Celery's default name."""
    return worker.labels.get(NODE_NAME_LABEL, f"celery@{worker.host}")


def _sole_workers(nodes: dict[str, Worker]) -> dict[str, Worker]:
    """A host's only worker answers to celery@HOST, even if it got a number because its predecessor still ran."""
    counts = Counter(worker.host for worker in nodes.values())
    return {
        f"celery@{worker.host}": worker
        for name, worker in nodes.items()
        if counts[worker.host] == 1 and re.fullmatch(rf"celery\d+@{re.escape(worker.host)}", name)
    }


def _queues(worker: Worker) -> list[dict[str, str]]:
    return [{"name": queue} for label, queue in worker.labels.items() if label.startswith(QUEUE_LABEL_PREFIX)]


def _held_jobs(worker: Worker, states: list[JobState]) -> list[Job]:
    """Returns the jobs in the order in which the worker starts them, so those beyond its capacity are prefetched.

    Their states can't tell, because a worker reports the start of a short task only with its end.
    """
    jobs = synod.default_client().list(worker=worker.worker_id, labels=TASK_LABELS, states=states)
    held = (
        job
        for job in jobs
        if job.attempts and job.attempts[-1].worker_id == worker.worker_id and not job.attempts[-1].finished_at
    )
    return sorted(held, key=lambda job: job.attempts[-1].fencing_token)


def _active_tasks(worker: Worker) -> list[dict[str, object]]:
    return [_task_info(job, worker) for job in _held_jobs(worker, ["assigned", "running"])[: worker.capacity]]


def _reserved_tasks(worker: Worker) -> list[dict[str, object]]:
    """From feature level 17, the cluster shows a job that waits for a slot as ready, with its assigned attempt."""
    jobs = _held_jobs(worker, ["ready", "assigned", "running"])
    return [_task_info(job, worker) | {"time_start": None} for job in jobs[worker.capacity :]]


def _task_info(job: Job, worker: Worker) -> dict[str, object]:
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
        "hostname": _node_name(worker),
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
