"""Combines and copies the options of jobs."""

from collections.abc import Iterator, Mapping, MappingView, Set
from datetime import timedelta
from typing import Any, TypeVar, cast

Value = TypeVar("Value")

_COMMON_SCALARS = (str, int, timedelta)


class DefaultDuplicatePolicy(str):
    """An `on_duplicate` from a handler's defaults. It is left out, with `max_delay`, if the job is sent without a key.

    Until then it stays, because the caller or a hook may still add a key.
    """


def with_defaults(options: Mapping[str, Any], defaults: Mapping[str, Any]) -> dict[str, Any]:
    """Returns a snapshot of the defaults, with each given option in place of its default.

    None counts as not given, also for an entry of an option such as `retry`.
    """
    combined = {**defaults, **_replace_none(options, defaults)} if options else defaults
    return {name: snapshot(value) for name, value in combined.items()}


def snapshot(value: Value) -> Value:
    """Copies nested collections, so that a job doesn't change when its sender reuses them."""
    if isinstance(value, _COMMON_SCALARS):
        return value
    if isinstance(value, Mapping):
        return cast(Value, {key: snapshot(item) for key, item in value.items()})
    if isinstance(value, list | Set | MappingView | Iterator):
        return cast(Value, [snapshot(item) for item in cast(Any, value)])
    if isinstance(value, tuple):
        return cast(Value, tuple(map(snapshot, value)))
    return cast(Value, bytes(value)) if isinstance(value, bytearray) else value


def _replace_none(options: Mapping[str, Any], defaults: Mapping[str, Any]) -> dict[str, Any]:
    replaced = {}
    for name, value in options.items():
        default = defaults.get(name)
        if value is None:
            replaced[name] = default
        elif name != "on_failure" and isinstance(value, Mapping) and isinstance(default, Mapping):
            replaced[name] = _replace_none(value, default)
        else:
            replaced[name] = value
    return replaced
