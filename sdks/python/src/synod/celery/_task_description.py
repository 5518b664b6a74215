"""Describes a job's task for monitors, without decoding its arguments or downloading its payload."""

from __future__ import annotations

import json
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from celery.utils.saferepr import saferepr
from kombu.utils.json import object_hook

from synod.celery._messages import without_prefix

if TYPE_CHECKING:
    from synod.models import Job

_HIDDEN = "(not shown)"


def describe_task(job: Job) -> dict[str, Any]:
    """Returns the fields that all events of the task have. The arguments are texts, which a sender can mask."""
    message = inline_payload(job)
    headers = message.get("headers", {})
    queue = message.get("queue", without_prefix(job.spec["queue"]))
    route = message.get("properties", {}).get("delivery_info") or {}
    return {
        "uuid": _id_text(headers.get("id")) or job.spec.get("unique_key"),
        "name": headers.get("shadow") or headers.get("task") or job.spec["handler"]["handler"],
        "args": headers.get("argsrepr") or _repr_of(message, "args"),
        "kwargs": headers.get("kwargsrepr") or _repr_of(message, "kwargs"),
        "root_id": _id_text(headers.get("root_id")),
        "parent_id": _id_text(headers.get("parent_id")),
        "queue": queue,
        "exchange": route.get("exchange", ""),
        "routing_key": route.get("routing_key", queue),
    }


def _id_text(header: object) -> str | None:
    """A sender may give an id as a UUID, which kombu's JSON writes as an object."""
    if header is None:
        return None
    return str(object_hook(header) if isinstance(header, dict) else header)


def _repr_of(call: dict[str, Any], field: str) -> str:
    return str(saferepr(call[field], maxlen=1024)) if field in call else _HIDDEN


def inline_payload(job: Job) -> dict[str, Any]:
    """Returns a message or a schedule's call, or nothing if the payload is stored or secret."""
    with suppress(ValueError):
        match json.loads(job.spec["handler"].get("payload", b"")):
            case dict(message):
                return message
    return {}
