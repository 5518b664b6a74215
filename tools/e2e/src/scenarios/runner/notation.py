"""Converts between the notation of scenarios, which is that of TypeScript, and the types of the Python library."""

import dataclasses
import json
import re
from collections.abc import Mapping
from datetime import datetime, timedelta
from typing import Any

from synod import models
from synod.client import JobId
from synod.client._schema import FIELDS

MILLISECOND = timedelta(milliseconds=1)


def snake_case(name: str) -> str:
    return re.sub("[A-Z]", lambda match: f"_{match[0].lower()}", name)


def keywords(options: Mapping[str, Any]) -> dict[str, Any]:
    """Converts options that have no model. A name that ends with `Ms` is a duration."""
    return {
        snake_case(name.removesuffix("Ms")): value * MILLISECOND if name.endswith("Ms") else value
        for name, value in options.items()
    }


def to_python(kind: str, value: Any) -> Any:
    """Converts a value of a model or a scalar kind. Invalid values are kept, for the client to refuse."""
    if isinstance(value, list):
        return [to_python(kind, item) for item in value]
    if kind == "duration":
        return value * MILLISECOND
    if kind == "time":
        return models.EPOCH + value * MILLISECOND
    if kind not in FIELDS or not isinstance(value, dict):
        return value
    known = {field.json_name: (name, field.kind) for name, field in FIELDS[kind].items()}
    converted = {}
    for json_name, item in value.items():
        name, item_kind = known.get(json_name, (json_name, ""))
        converted[name] = to_python(item_kind, item)
    if kind == "HandlerTask" and "json" in converted:
        converted["payload"] = json.dumps(converted.pop("json"), separators=(",", ":")).encode()
    return converted


def from_python(value: Any, kind: str = "") -> Any:
    if isinstance(value, JobId) and not kind:
        return {"jobId": str(value), "replayed": value.replayed, "duplicate": value.duplicate}
    if isinstance(value, list | tuple):
        return [from_python(item, kind) for item in value]
    if isinstance(value, datetime):
        return (value - models.EPOCH) // MILLISECOND
    if isinstance(value, timedelta):
        return value // MILLISECOND
    if isinstance(value, bytes):
        return _readable(value)
    if dataclasses.is_dataclass(value):
        model = type(value).__name__
        record = from_python({name: getattr(value, name) for name in FIELDS[model]}, model)
        if isinstance(value, models.Job) and value.state == "succeeded" and value.attempts:
            record["result"] = record["attempts"][-1]["result"]
        if isinstance(value, models.Job):
            record["published"] = value.published
        return record
    if isinstance(value, Mapping) and kind in FIELDS:
        fields = FIELDS[kind]
        return {fields[name].json_name: from_python(item, fields[name].kind) for name, item in value.items()}
    return dict(value) if isinstance(value, Mapping) else value


def _readable(data: bytes) -> Any:
    try:
        return json.loads(data)
    except ValueError:
        return data.decode(errors="replace")
