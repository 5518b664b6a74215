"""Lists a worker's tasks as `celery inspect` shows them."""

from __future__ import annotations

from collections.abc import Iterable
from itertools import islice
from typing import TYPE_CHECKING, TypeVar

import synod
from synod._warnings import warn_once
from synod.celery._messages import TaskMessage, queue_name, task_labels
from synod.celery._nodes import node_name, queues_of
from synod.celery._revocations import revocations_queue
from synod.celery._task_description import describe_task, inline_payload

if TYPE_CHECKING:
    from synod.models import Job, Worker

MAX_LISTED = 10_000
"""The most scheduled tasks of one queue, or revoked ids, in a reply."""

TaskInfo = dict[str, object]
Item = TypeVar("Item")


def active_tasks(worker: Worker, *, safe: bool) -> list[TaskInfo]:
    jobs = _held_jobs(worker)[: worker.capacity]
    return [_task_info(job, worker, is_active=True, safe=safe) for job in jobs if _is_task(job)]


def reserved_tasks(worker: Worker) -> list[TaskInfo]:
    return [_task_info(job, worker) for job in _held_jobs(worker)[worker.capacity :] if _is_task(job)]


def scheduled_tasks(worker: Worker, nodes: dict[str, Worker]) -> list[dict[str, object]]:
    scheduled: list[dict[str, object]] = []
    for queue in _represented_queues(worker, nodes):
        for job in _waiting_jobs(queue):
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
        for job in synod.default_client().list(unique_key=task_id, labels=task_labels()):
            if job.job_id in held[: worker.capacity]:
                found[task_id] = ("active", _task_info(job, worker, is_active=True))
            elif job.job_id in held:
                found[task_id] = ("reserved", _task_info(job, worker))
            elif job.state == "waiting" and job.spec["queue"] in queues:
                found[task_id] = ("scheduled", _task_info(job, worker))
    return found


def revoked_ids() -> list[str]:
    jobs = synod.default_client().list(queue=revocations_queue(), states=["waiting"])
    # The reports of cancellations wait in this queue too, and have no key.
    task_ids = (job.spec["unique_key"] for job in jobs if "unique_key" in job.spec)
    return _newest(task_ids, "revoked ids")[::-1]


def _waiting_jobs(queue: str) -> list[Job]:
    """Returns no jobs for a queue that the token can't read, because a worker may consume such queues too."""
    try:
        jobs = synod.default_client().list(queue=queue, labels=task_labels(), states=["waiting"])
        return _newest(jobs, f"scheduled tasks of the queue {queue}")
    except synod.PermissionDeniedError:
        return []


def _represented_queues(worker: Worker, nodes: dict[str, Worker]) -> list[str]:
    """Returns the queues whose scheduled tasks this worker lists: those whose first consumer by name it is."""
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
    jobs = synod.default_client().list(worker=worker.worker_id, states=["ready", "assigned", "running"])
    held = (
        job
        for job in jobs
        if job.attempts and job.attempts[-1].worker_id == worker.worker_id and not job.attempts[-1].finished_at
    )
    return sorted(held, key=lambda job: job.attempts[-1].fencing_token)


def _is_task(job: Job) -> bool:
    """A worker also runs jobs of its own for revocations. Any other job is a task, even if Celery has not sent it."""
    return job.spec["queue"] != revocations_queue()


def _task_info(job: Job, worker: Worker, *, is_active: bool = False, safe: bool = False) -> TaskInfo:
    """With `safe`, the arguments are the sender's `argsrepr` and `kwargsrepr`, as in Celery."""
    task = describe_task(job)
    args, kwargs = (None if safe else _arguments(job)) or (task["args"], task["kwargs"])
    return {
        # A task that Celery has not sent gets its id only from its worker.
        "id": str(task["uuid"] or job.job_id),
        "name": task["name"],
        "type": task["name"],
        "hostname": node_name(worker),
        "args": args,
        "kwargs": kwargs,
        "time_start": job.attempts[-1].assigned_at.timestamp() if is_active else None,
        # Flower's page of a worker fails without these two fields, which only the worker knows.
        "acknowledged": None,
        "worker_pid": None,
        "delivery_info": {"exchange": task["exchange"], "routing_key": task["routing_key"]},
    }


def _arguments(job: Job) -> tuple[object, object] | None:
    """Returns None for a format such as pickle, because decoding it could run the sender's code in this process."""
    is_sent_by_celery = task_labels().items() <= job.spec.get("labels", {}).items()
    # Thousands of tasks may be scheduled, so only the payloads of a worker's few tasks are downloaded.
    is_downloaded = is_sent_by_celery and "payload_ref" in job.spec["handler"] and job.state != "waiting"
    if not is_downloaded and "body" not in inline_payload(job):
        return None
    message = TaskMessage.of_job(job)
    if message.content_type != "application/json":
        return None
    args, kwargs, _ = message.to_kombu({message.content_type}).payload
    return args, kwargs
