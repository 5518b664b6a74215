"""The handlers that docs/internals/worker-conformance.md asks for, except `hold`, which has two forms."""

from datetime import timedelta
from typing import Any

import synod


class ConformanceError(Exception):
    pass


@synod.handler("echo")
def echo(payload: Any) -> Any:
    return payload


@synod.handler("fail")
def fail(payload: dict[str, str]) -> None:
    raise ConformanceError(payload["message"])


@synod.handler("snooze")
def snooze(delays_ms: list[int], context: synod.Context) -> None:
    if context.attempt <= len(delays_ms):
        context.snooze(timedelta(milliseconds=delays_ms[context.attempt - 1]))


@synod.handler("describe")
def describe(_payload: Any, context: synod.Context) -> dict[str, Any]:
    return {
        "jobId": context.job_id,
        "attempt": context.attempt,
        "fencingToken": str(context.fencing_token),
        "results": dict(context.results),
        "arrayIndex": context.array_index,
        "arraySize": context.array_size,
        "item": context.item,
        "params": dict(context.params),
        "date": context.date,
    }
