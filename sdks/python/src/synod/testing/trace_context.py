"""Trace context, which a cluster ignores when it compares the jobs of a repeated idempotency key."""

from collections.abc import Iterable, Mapping
from typing import Any

_TRACE_LABELS = {"traceparent", "tracestate", "baggage", "sentry-trace"}


def without_trace_context(specs: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Returns copies of the jobs without trace labels, also in their steps and their `on_failure` jobs."""
    return [_untraced(spec) for spec in specs]


def _untraced(spec: Mapping[str, Any]) -> dict[str, Any]:
    copy = dict(spec)
    copy["labels"] = {name: value for name, value in spec.get("labels", {}).items() if name not in _TRACE_LABELS}
    if "on_failure" in spec:
        copy["on_failure"] = _untraced(spec["on_failure"])
    if "workflow" in spec:
        steps = [{**step, "job": _untraced(step.get("job", {}))} for step in spec["workflow"].get("steps", ())]
        copy["workflow"] = {**spec["workflow"], "steps": steps}
    return copy
