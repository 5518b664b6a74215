"""Lists a worker's tasks as `celery inspect` shows them."""

from __future__ import annotations

from collections.abc import Iterable
from itertools import islice
from typing import TYPE_CHECKING, TypeVar

import synod
from synod._warnings import warn_once
from synod.celery._messages import TASK_LABELS, TaskMessage, queue_name
from synod.celery._nodes import node_name, queues_of
from synod.celery._revocations import REVOCATIONS_QUEUE

if TYPE_CHECKING:
    from synod.models import Job, Worker

MAX_LISTED = 10_000
"""The most scheduled tasks of one queue, or revoked ids, in a reply."""

TaskInfo = dict[str, object]
Item = TypeVar("Item")


def active_tasks(worker: Worker) -> list[TaskInfo]:
    return [_task_info(job, worker, is_active=True) for job in _held_jobs(worker)[: worker.capacity]]


def reserved_tasks(worker: Worker) -> list[TaskInfo]:
    return [_task_info(job, worker) for job in _held_jobs(worker)[worker.capacity :]]


def scheduled_tasks(worker: Worker, nodes: dict[str, Worker]) -> list[dict[str, object]]:
    scheduled: list[dict[str, object]] = []
    for queue in _represented_queues(worker, nodes):
        jobs = synod.default_client().list(queue=queue, labels=TASK_LABELS, states=["waiting"])
        for job in _newest(jobs, f"scheduled tasks of the queue {queue}"):
            eta = job.waits_until and job.waits_until.isoformat()
            # Celery reports the priority of its own timer here, which is the same for all tasks.
            scheduled.append({"eta": eta, "priority": 6, "request": _task_info(job, worker)})
    return sorted(scheduled, key=lambda task: str(task["eta"]))


def find_tasks(worker: Worker, nodes: dict[str, Worker], task_ids: Iterable[str]) -> dict[str, tuple[str, TaskInfo]]:
    """Returns the state and details of those tasks that the worker holds, or that it would list as scheduled."""
    held = [job.job_id for job in _held_jobs(worker)]
    queues = _represented_queues(worker, nodes)
    found = {}
    for task_id in task_ids:
        for job in synod.default_client().list(unique_key=task_id, labels=TASK_LABELS):
            if job.job_id in held[: worker.capacity]:
                found[task_id] = ("active", _task_info(job, worker, is_active=True))
            elif job.job_id in held:
                found[task_id] = ("reserved", _task_info(job, worker))
            elif job.state == "waiting" and job.spec["queue"] in queues:
                found[task_id] = ("scheduled", _task_info(job, worker))
    return found


def revoked_ids() -> list[str]:
    jobs = synod.default_client().list(queue=REVOCATIONS_QUEUE, states=["waiting"])
    return [job.spec["unique_key"] for job in reversed(_newest(jobs, "revoked ids"))]


def _represented_queues(worker: Worker, nodes: dict[str, Worker]) -> list[str]:
    """No worker holds a scheduled task. So that it is listed once, its queue's first consumer by name lists it."""
    first_consumers = {queue: node for _, node in sorted(nodes.items(), reverse=True) for queue in queues_of(node)}
    return [queue_name(queue) for queue, node in first_consumers.items() if node is worker]


def _newest(items: Iterable[Item], noun: str) -> list[Item]:
    listed = list(islice(items, MAX_LISTED + 1))
    if len(listed) > MAX_LISTED:
        warn_once(noun, f"inspect lists only the newest {MAX_LISTED} {noun}: `synod jobs` lists them all")
    return listed[:MAX_LISTED]


def _held_jobs(worker: Worker) -> list[Job]:
    """Returns the jobs in the order in which the worker starts them, so those beyond its capacity are prefetched.

    Their states can't tell, because a worker reports the start of a short task only with its end. Until then, the
    cluster shows a prefetched job as ready, with its assigned attempt.
    """
    client = synod.default_client()
    jobs = client.list(worker=worker.worker_id, labels=TASK_LABELS, states=["ready", "assigned", "running"])
    held = (
        job
        for job in jobs
        if job.attempts and job.attempts[-1].worker_id == worker.worker_id and not job.attempts[-1].finished_at
    )
    return sorted(held, key=lambda job: job.attempts[-1].fencing_token)


def _task_info(job: Job, worker: Worker, *, is_active: bool = False) -> TaskInfo:
    message = TaskMessage.of_job(job)
    received = message.to_kombu({"application/json"})
    # Decoding another format, such as pickle, could run the sender's code in this process.
    if message.content_type == "application/json":
        args, kwargs, _ = received.payload
    else:
        args, kwargs = message.headers["argsrepr"], message.headers["kwargsrepr"]
    return {
        "id": message.task_id,
        "name": message.headers["task"],
        "type": message.headers["task"],
        "hostname": node_name(worker),
        "args": args,
        "kwargs": kwargs,
        "time_start": job.attempts[-1].assigned_at.timestamp() if is_active else None,
        # Flower's page of a worker fails without these two fields, which only the worker knows.
        "acknowledged": None,
        "worker_pid": None,
        "delivery_info": received.delivery_info | {"priority": message.properties.get("priority")},
    }
