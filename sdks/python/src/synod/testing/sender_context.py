"""Trace context and limit keys, which a cluster ignores when it compares the jobs of a repeated idempotency key."""

from collections.abc import Iterable, Mapping
from typing import Any

_TRACE_LABELS = {"traceparent", "tracestate", "baggage", "sentry-trace"}


def without_sender_context(specs: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Returns copies of the jobs without trace labels and limit keys, also in steps and `on_failure` jobs."""
    return [_without_context(spec) for spec in specs]


def _without_context(spec: Mapping[str, Any]) -> dict[str, Any]:
    copy = {name: value for name, value in spec.items() if name != "limit_key"}
    copy["labels"] = {name: value for name, value in spec.get("labels", {}).items() if name not in _TRACE_LABELS}
    if "on_failure" in spec:
        copy["on_failure"] = _without_context(spec["on_failure"])
    if "workflow" in spec:
        steps = [{**step, "job": _without_context(step.get("job", {}))} for step in spec["workflow"].get("steps", ())]
        copy["workflow"] = {**spec["workflow"], "steps": steps}
    return copy
