"""Stores a job with its options as JSON. Pickle would let anyone who can write a row run code in the relay."""

import json
from datetime import datetime, timedelta
from typing import Any

import synod


def dumps(job: synod.HandlerJob[Any]) -> str:
    return json.dumps(job, default=_encode)


def loads(text: str) -> Any:
    return json.loads(text, object_hook=_decode)


def _encode(value: object) -> object:
    match value:
        case synod.HandlerJob():
            return value.spec
        case bytes():
            # This encoding keeps any bytes, and leaves a JSON payload readable.
            return {"$bytes": value.decode("latin-1")}
        case timedelta():
            return {"$seconds": value.total_seconds()}
        case datetime():
            return {"$time": value.isoformat()}
    raise TypeError(f"the outbox can't store a {type(value).__name__}")


def _decode(value: dict[str, Any]) -> object:
    match value:
        case {"$bytes": text}:
            return text.encode("latin-1")
        case {"$seconds": seconds}:
            return timedelta(seconds=seconds)
        case {"$time": text}:
            return datetime.fromisoformat(text)
    return value
