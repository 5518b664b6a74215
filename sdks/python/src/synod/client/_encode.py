"""Checks what users pass to the client, and converts it to the JSON of the HTTP API."""

import base64
import difflib
import math
from collections.abc import Callable, Iterable, Mapping
from datetime import date, datetime, timedelta
from typing import Any

from synod._invocation.options import DefaultDuplicatePolicy
from synod._step_jobs import step_jobs
from synod.client._field import Field
from synod.client._large_payloads import checked_large_payload, is_large
from synod.client._schema import ENUMS, FIELDS
from synod.errors import InvalidArgumentError
from synod.models import EPOCH
from synod.serialization import Difference, JsonCodec, refuse_losses, warn_of

_MILLISECOND = timedelta(milliseconds=1)
_MAPPINGS = (dict, Mapping)
"""A dict is a Mapping too, but checking for the abstract class takes much longer."""
_FILTER_MODELS = ("JobFilter", "ListOptions")
_KEY_FILTERS = ("unique_key", "unique_keys", "limit_key")
_UNTYPED_CODEC: JsonCodec[object] = JsonCodec(Any)
_invalid = InvalidArgumentError.for_field
_wrong_type = InvalidArgumentError.for_wrong_type


def encode(model: str, value: object, path: str = "") -> dict[str, Any]:
    """Convert a typed dict of `synod.models` to JSON. A field that is None is left out.

    A large payload becomes a `LargePayload`, which only `PayloadRefs` can write.

    `path` names the value in the `InvalidArgumentError` for an unknown field or a wrong type.
    """
    value = _expand_shorthand(model, value)
    if not isinstance(value, _MAPPINGS):
        expected = "a job, such as `my_handler.job(payload)` or a dict" if model == "JobSpec" else "a dict"
        raise _wrong_type(path or "job", expected, value)

    fields = FIELDS[model]
    encoded: dict[str, Any] = {}
    for name, item in value.items():
        item_path = f"{path}.{name}" if path else str(name)
        if name not in fields:
            raise _invalid(item_path, f"is not known here: {_suggest(str(name), fields)}")
        if name in _KEY_FILTERS and model in _FILTER_MODELS and not item:
            # The caller means the jobs of one key, and would get or cancel all.
            raise _invalid(item_path, "is empty or None: give a key, or leave it out")
        if name == "payload" and model == "HandlerTask" and is_large(item):
            encoded["payloadRef"] = checked_large_payload(value, item_path)
        elif item is not None:
            encoded[fields[name].json_name] = _encode_field(fields[name], item, item_path)
    if model == "JobSpec" and encoded.get("placementKey"):
        encoded.setdefault("placement", "consistentHash")
    lacks_key = "onDuplicate" in encoded and "uniqueKey" not in encoded
    if lacks_key and isinstance(value["on_duplicate"], DefaultDuplicatePolicy):
        del encoded["onDuplicate"]
        encoded.pop("maxDelayMs", None)
    # The cluster can't tell an empty list from a missing one, and would take it for Monday to Friday.
    if model == "WorkdaysSpec" and encoded.get("weekdays") == []:
        raise _invalid(f"{path}.weekdays", "is empty: name at least one day")
    # For the same reason, a step with no items would run once, without an item.
    if model == "Step" and encoded.get("items") == [] and not encoded.get("forEach"):
        raise _invalid(f"{path}.items", "is empty: leave the step out")
    if model == "ScheduleSpec":
        _refuse_unset_timing(value)
    return encoded


def encode_job(
    job: object, default_limit_key: str | None, path: str = "", *, idempotency_key: str | None = None
) -> dict[str, Any]:
    """Encode a job to submit. It gets `default_limit_key` unless it names a key, as do its steps and `on_failure`.

    With a caller's `idempotency_key`, the default key is marked, so that a repeat with another still matches.
    """
    spec = encode("JobSpec", job, path)
    if default_limit_key is not None:
        mark = {"limitKeyInherited": True} if idempotency_key else {}
        _add_limit_key(spec, {"limitKey": default_limit_key, **mark})
    return spec


def _add_limit_key(spec: dict[str, Any], fields: Mapping[str, object]) -> None:
    if "onFailure" in spec:
        _add_limit_key(spec["onFailure"], fields)
    # A workflow and a `wait` step run on no worker, so they can't have a limit key.
    if "limitKey" in spec or spec.get("limitKeyFrom") or "wait" in spec:
        return
    if "workflow" not in spec:
        spec.update(fields)
    for step in step_jobs(spec):
        _add_limit_key(step, fields)


def _refuse_unset_timing(spec: Mapping[str, object]) -> None:
    given = [name for name in ("cron", "every", "timing") if name in spec]
    if given and all(spec[name] is None for name in given):
        problem = "is None, which would make a schedule that never fires by itself: give a value, or leave it out"
        raise _invalid(given[0], problem)


def encode_query(model: str, value: object) -> dict[str, Any]:
    """Like `encode`, but for a query string, where maps, times and durations have their own notation."""
    encoded = encode(model, value)
    query: dict[str, Any] = {}
    for field in FIELDS[model].values():
        item = encoded.get(field.json_name)
        if item is None:
            continue
        if field.is_map:
            item = [f"{key}={entry}" for key, entry in item.items()]
        elif field.kind == "duration":
            item = f"{item}ms"
        elif field.kind == "time":
            item = (EPOCH + item * _MILLISECOND).isoformat(timespec="milliseconds")
        query[field.json_name.removesuffix("Ms")] = item
    return query


def json_text(value: object, path: str, receiver: str, *, arrives_as_text: bool = False) -> str:
    """Write a user's value as JSON, by the rules for payloads without an annotation.

    Refuses a loss of content. Warns of any other change, except for one of class if `receiver` gets the JSON as text.
    """

    def report(differences: list[Difference]) -> None:
        refuse_losses(differences, path)
        surprises = [each for each in differences if not (arrives_as_text and each.kind == "class")]
        warn_of(surprises, (receiver, path), f"{receiver}: {path}")

    try:
        return _UNTYPED_CODEC.encode(value, report).decode() or "null"
    except ValueError as error:
        raise _invalid(path, f"can't be written as JSON: {error}") from None


def to_milliseconds(value: object, path: str) -> int:
    """Check and convert a duration. It is rounded up, because zero often means "no limit"."""
    if not isinstance(value, timedelta):
        raise _wrong_type(path, "a timedelta, such as timedelta(seconds=5)", value)
    if value < timedelta(0):
        raise _invalid(path, "must not be negative")
    return math.ceil(value / _MILLISECOND)


def to_seconds(value: object, path: str) -> float:
    return to_milliseconds(value, path) / 1000


def optional_bool(value: object, path: str) -> bool | None:
    return None if value is None else _bool(value, path)


def _expand_shorthand(model: str, value: object) -> object:
    if model == "JobSpec":
        return getattr(value, "spec", value)
    if model == "ArraySpec" and isinstance(value, int):
        return {"size": value}
    return value


def _suggest(name: str, known: Iterable[str]) -> str:
    similar = difflib.get_close_matches(name, known, n=1)
    return f"did you mean `{similar[0]}`?" if similar else f"use one of {', '.join(known)}"


def _encode_field(field: Field, value: object, path: str) -> object:
    if field.is_map:
        if not isinstance(value, Mapping):
            raise _wrong_type(path, "a dict", value)
        return {
            _string(key, f"a key of {path}"): _encode_value(field.kind, item, f"{path}.{key}")
            for key, item in value.items()
        }
    if field.is_list:
        if not isinstance(value, Iterable) or isinstance(value, str | bytes | Mapping):
            raise _wrong_type(path, "a list", value)
        return [_encode_value(field.kind, item, f"{path}[{index}]") for index, item in enumerate(value)]
    return _encode_value(field.kind, value, path)


def _encode_value(kind: str, value: object, path: str) -> object:
    if kind in _SCALARS:
        return _SCALARS[kind](value, path)
    if kind in FIELDS:
        return encode(kind, value, path)
    if value not in ENUMS[kind]:
        raise _invalid(path, f"can't be {value!r}: {_suggest(str(value), ENUMS[kind])}")
    return _string(value, path)


def _string(value: object, path: str) -> str:
    if not isinstance(value, str):
        raise _wrong_type(path, "a str", value)
    try:
        value.encode()
    except UnicodeEncodeError:
        raise _invalid(path, "is not valid Unicode: encode binary data as base64") from None
    # In a query, a member of a string enum would be written as its name.
    return str.__str__(value)


def _bool(value: object, path: str) -> bool:
    if not isinstance(value, bool):
        raise _wrong_type(path, "True or False", value)
    return value


def _bytes(value: object, path: str) -> str:
    if not isinstance(value, bytes | bytearray):
        raise _wrong_type(path, "bytes", value)
    return base64.b64encode(value).decode()


def _int32(value: object, path: str) -> int:
    if not isinstance(value, int) or isinstance(value, bool):
        raise _wrong_type(path, "an int", value)
    return int(value)


def _int64(value: object, path: str) -> str:
    return str(_int32(value, path))


def _float(value: object, path: str) -> float:
    if not isinstance(value, int | float) or isinstance(value, bool):
        raise _wrong_type(path, "a number", value)
    if not math.isfinite(value):
        raise _invalid(path, "must be finite")
    return value


def _time(value: object, path: str) -> int:
    if not isinstance(value, datetime):
        raise _wrong_type(path, "a datetime", value)
    if value.utcoffset() is None:
        raise _invalid(path, "has no time zone: give tzinfo, or call .astimezone() for local time")
    return (value - EPOCH) // _MILLISECOND


def _parameter(value: object, path: str) -> str:
    if isinstance(value, str):
        return _string(value, path)
    if isinstance(value, bool):
        return "true" if value else "false"
    # These are the methods of the base classes, because a member of an enum would be written as its name.
    if isinstance(value, int):
        return int.__repr__(value)
    if isinstance(value, float):
        return float.__repr__(_float(value, path))
    if isinstance(value, date):
        return value.isoformat()
    raise _wrong_type(path, "a str, a number, a bool or a date", value)


_SCALARS: dict[str, Callable[[object, str], object]] = {
    "string": _string,
    "bool": _bool,
    "bytes": _bytes,
    "int32": _int32,
    "int64": _int64,
    "float": _float,
    "duration": to_milliseconds,
    "time": _time,
    "parameter": _parameter,
}
