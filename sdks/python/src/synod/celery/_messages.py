"""Converts between Celery's task messages and jobs."""

from __future__ import annotations

import base64
import hashlib
import re
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import TYPE_CHECKING, Any

import kombu
from celery.utils.time import maybe_iso8601, maybe_make_aware
from kombu.utils import json

import synod
from synod.celery._cluster import queue_prefix
from synod.celery._submission import submit_jobs

if TYPE_CHECKING:
    from synod.models import Job, JobSpec

TASK_LABEL = "celery"
QUEUE_LABEL_PREFIX = "celery.queue/"
CONTINUES_LABEL = "celery.continues"
"""On the job with which a task continues, the id of the task's previous job."""
SENT_EVENT_PROPERTY = "send_sent_event"
"""Set in a message's properties if its sender has `task_send_sent_event`."""
LIMIT_KEY_PROPERTY = "synod_limit_key"
"""The property of a message that holds its job's limit key."""
CHORD_UNLOCK = "celery.chord_unlock"
"""The task that polls for a chord's end and sends its body, if the result backend doesn't count the members."""
_MAX_SHOWN_CHARACTERS = 128
"""A label's value has up to 256 UTF-16 code units, and a character may take two."""


@dataclass(frozen=True, kw_only=True)
class TaskMessage:
    """A job's payload. The body stays as Celery's serializer wrote it, so only a worker that accepts it decodes it."""

    headers: dict[str, Any]
    properties: dict[str, Any]
    queue: str
    job_priority: int = 0
    content_type: str = "application/json"
    content_encoding: str = "utf-8"
    is_base64: bool = False
    is_redelivered: bool = False
    body: str

    @classmethod
    def of_published(cls, message: dict[str, Any], queue: str, job_priority: int) -> TaskMessage:
        body = message["body"]
        return cls(
            headers=message["headers"],
            properties=message["properties"],
            queue=queue,
            job_priority=job_priority,
            content_type=message["content-type"],
            content_encoding=message["content-encoding"],
            is_base64=not isinstance(body, str),
            body=body if isinstance(body, str) else base64.b64encode(body).decode(),
        )

    @classmethod
    def of_job(cls, job: Job) -> TaskMessage:
        handler = job.spec["handler"]
        ref = handler.get("payload_ref")
        chunks = synod.default_client().download_value(ref, job_id=job.job_id) if ref else [handler["payload"]]
        return cls(**json.loads(b"".join(chunks)))

    @property
    def task_id(self) -> str:
        return str(self.headers["id"])

    @property
    def limit_key(self) -> str | None:
        return self.properties.get(LIMIT_KEY_PROPERTY)

    @property
    def eta(self) -> datetime | None:
        eta = self.headers.get("eta")
        return maybe_make_aware(maybe_iso8601(eta)) if eta else None

    @property
    def has_expired(self) -> bool:
        expires = self.headers.get("expires")
        return bool(expires and maybe_make_aware(maybe_iso8601(expires)) < datetime.now(timezone.utc))

    def to_kombu(self, accept: set[str]) -> Any:
        """Reading the result's `payload` raises ContentDisallowed unless its content type is in `accept`."""
        route = self.properties.get("delivery_info") or {"exchange": "", "routing_key": self.queue}
        return kombu.Message(
            base64.b64decode(self.body) if self.is_base64 else self.body,
            content_type=self.content_type,
            content_encoding=self.content_encoding,
            # A task may change its request's headers, and its retry is compared with the original ones.
            headers=json.loads(json.dumps(self.headers)),
            properties=self.properties,
            delivery_info=route | {"redelivered": self.is_redelivered},
            accept=accept,
        )

    def submit(self) -> str:
        return submit_jobs([self.job_spec()])[0]

    def submit_after(self, job_id: str) -> str:
        """Submits the job with which the task of `job_id` continues."""
        spec = self.job_spec()
        return submit_jobs([{**spec, "labels": {**spec["labels"], CONTINUES_LABEL: job_id}}])[0]

    def job_spec(self) -> JobSpec:
        spec: JobSpec = {
            "handler": {"handler": handler_name(self.headers["task"]), "payload": json.dumps(vars(self)).encode()},
            "queue": queue_name(self.queue),
            "labels": task_labels() | _name_label(self.headers["task"]),
            "worker_labels": queue_label(self.queue),
            "priority": self.job_priority,
            # The unique key is only an index for finding the job. Celery runs a task twice if its id is sent twice.
            "unique_key": self.task_id,
            "on_duplicate": "allow",
            # The job has no lease and survives losses. Its journal decides whether the task may run again.
            "mode": "atLeastOnce",
            "max_lost_attempts": 1_000,
        }
        if eta := self.eta:
            spec["run_at"] = eta
        # The task that polls for a chord's end would use up the key's rate, which the chord's members need.
        if self.limit_key and self.headers["task"] != CHORD_UNLOCK:
            spec["limit_key"] = self.limit_key
        return spec


def is_task_message(payload: object) -> bool:
    """Whether Celery has sent the job with this payload. Any other job, such as a schedule's, has only arguments."""
    return isinstance(payload, dict) and {"headers", "body"} <= payload.keys()


def task_labels() -> dict[str, str]:
    """Tells the jobs of this application's tasks from other jobs, including the tasks of another queue prefix."""
    return {TASK_LABEL: _with_prefix("task")}


def _name_label(task_name: str) -> dict[str, str]:
    """The label by which lists, the console and alerts show a name that the handler's name doesn't spell out."""
    if handler_name(task_name) == task_name:
        return {}
    return {"name": re.sub(r"[\x00-\x1f\x7f]", " ", task_name[:_MAX_SHOWN_CHARACTERS])}


def queue_label(queue: str) -> dict[str, str]:
    """The label of the workers that consume a queue, whose name may be a member of a string enum."""
    return {QUEUE_LABEL_PREFIX + queue_name(queue): str.__str__(queue)}


def handler_name(task_name: str) -> str:
    return _valid_name(task_name, "._:/-", 128)


def queue_name(queue: str) -> str:
    """Returns the cluster's name for a queue of Celery. A name that has to be shortened keeps its prefix."""
    return _valid_name(_with_prefix(queue), "._-", 64)


def without_prefix(queue: str) -> str:
    """Takes the cluster's name for a queue."""
    return queue.removeprefix(_with_prefix(""))


def _with_prefix(name: str) -> str:
    return ".".join((queue_prefix(), name)) if queue_prefix() else name


def _valid_name(name: str, punctuation: str, max_characters: int) -> str:
    """Celery allows any name. A name that the cluster would refuse is simplified, and gets a hash to stay distinct."""
    simplified = re.sub(f"[^A-Za-z0-9{punctuation}]", "-", name).lstrip(punctuation)
    if simplified == name and len(name) <= max_characters:
        return str.__str__(name)
    suffix = "-" + hashlib.sha256(name.encode()).hexdigest()[:8]
    return (simplified[: max_characters - len(suffix)] + suffix).lstrip("-")
