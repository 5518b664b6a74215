"""Converts between a job's payload and the JSON in which kombu stores a message on Redis."""

import base64
import uuid
from typing import Any

from kombu.utils import json

from synod.celery._messages import TaskMessage
from synod.celery._move.errors import Stays

_NOT_A_TASK = "it is not a Celery task"


def parse(stored: bytes) -> Any:
    """Returns None unless the bytes are JSON."""
    try:
        return json.loads(stored)
    except (TypeError, ValueError, RecursionError):
        return None


def task_id_of(message: Any) -> str | None:
    """Takes any result of `parse`."""
    match message:
        case {"headers": {"id": task_id, "task": _}}:
            return str(task_id)
    return None


def task_name_of(message: Any) -> str | None:
    """Takes any result of `parse`."""
    match message:
        case {"headers": {"task": str(name)}}:
            return name
    return None


def describe(message: Any) -> str:
    """Takes any result of `parse`, and says nothing of a task's arguments."""
    match message:
        case {"headers": {"id": task_id, "task": name}}:
            return f"{task_id}  {name}"
        case {"properties": {"correlation_id": str(task_id)}}:
            return task_id
    return "a message without an id"


def as_published(message: Any, queue: str) -> dict[str, Any]:
    """Returns the message as a sender hands it to Synod's transport, or raises Stays."""
    match message:
        case {
            "headers": {"id": _, "task": str()} as headers,
            "properties": dict(properties),
            "body": str(stored_body),
            "content-type": str(),
            "content-encoding": str(encoding),
        }:
            pass
        case {"properties": {"correlation_id": str(), "reply_to": str()}, "headers": dict(headers)} if (
            "id" not in headers
        ):
            raise Stays("it is not in Celery's task protocol 2. Let a worker on Redis run it")
        case _:
            raise Stays(_NOT_A_TASK)
    body = base64.b64decode(stored_body) if properties.get("body_encoding") == "base64" else stored_body.encode()
    # A retry stays in its job only if its body is equal, so text must not become bytes.
    is_text = encoding == "utf-8" and not headers.get("compression")
    route = _route_of(properties)
    properties = {name: value for name, value in properties.items() if name not in ("body_encoding", "delivery_tag")}
    properties["delivery_info"] = route | {"queue": queue} if route else {}
    return {
        **message,
        "headers": {"retries": 0, **headers},
        "properties": properties,
        "body": body.decode() if is_text else body,
    }


def is_redelivered(message: Any) -> bool:
    return bool((message["properties"].get("delivery_info") or {}).get("redelivered"))


def serialize(message: TaskMessage) -> bytes:
    """Returns a new copy of the message, with its own delivery tag."""
    delivery_info: dict[str, object] = {"exchange": "", "routing_key": message.queue, **_route_of(message.properties)}
    if message.is_redelivered:
        delivery_info["redelivered"] = True
    delivery = {"delivery_info": delivery_info, "body_encoding": "base64", "delivery_tag": str(uuid.uuid4())}
    stored = {
        "body": message.body if message.is_base64 else base64.b64encode(message.body.encode()).decode(),
        "content-encoding": message.content_encoding,
        "content-type": message.content_type,
        "headers": message.headers,
        "properties": message.properties | delivery,
    }
    return bytes(json.dumps(stored).encode())


def _route_of(properties: dict[str, Any]) -> dict[str, str]:
    """Returns nothing for a message that was sent straight to its queue."""
    delivery = properties.get("delivery_info") or {}
    return (
        {"exchange": delivery["exchange"], "routing_key": delivery["routing_key"]} if delivery.get("exchange") else {}
    )
