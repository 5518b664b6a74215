"""The handlers that docs/internals/worker-conformance.md asks for, except those that have two forms."""

import sys
from datetime import timedelta
from typing import Any

import synod

if sys.version_info < (3, 11):
    from exceptiongroup import ExceptionGroup


class ConformanceError(Exception):
    pass


@synod.handler("echo")
def echo(payload: Any) -> Any:
    return payload


@synod.handler("fail")
def fail(payload: dict[str, str]) -> None:
    raise ConformanceError(payload["message"])


@synod.handler("quote")
def quote(payload: dict[str, Any], context: synod.Context) -> None:
    text = bytes.fromhex(payload["hex"]).decode()
    context.log(text)
    context.progress(0.5, text, payload["secrets"])
    raise ConformanceError(text)


class UnprintableError(Exception):
    def __str__(self) -> str:
        return {"code": 7}


@synod.handler("throw")
def throw(payload: dict[str, str]) -> None:
    match payload["kind"]:
        case "cause":
            raise ConformanceError(_text("outer")) from OSError(_text("root cause"))
        case "group":
            raise ExceptionGroup("several", [OSError(_text("first")), ValueError(_text("second"))])
        case "object":
            raise UnprintableError
        case _:
            raise SystemExit


def _text(name: str) -> str:
    """Builds a message at run time, because a traceback would also show a literal in its source lines."""
    return f"{name} error"


@synod.handler("tries")
def tries(_payload: Any, context: synod.Context) -> None:
    if context.attempt == 1:
        context.snooze(timedelta(0))
    raise ConformanceError(f"{context.failures} {str(context.is_last_try).lower()}")


@synod.handler("snooze")
def snooze(delays_ms: list[int], context: synod.Context) -> None:
    if context.attempt <= len(delays_ms):
        context.snooze(timedelta(milliseconds=delays_ms[context.attempt - 1]))


@synod.handler("retry", retry_for=(ConformanceError,))
def retry(delays_ms: list[int | str], context: synod.Context) -> None:
    delay_ms = delays_ms[context.attempt - 1]
    if isinstance(delay_ms, str):
        raise ValueError("hopeless")
    context.retry(timedelta(milliseconds=delay_ms), ConformanceError("busy"))


@synod.handler("describe")
def describe(_payload: Any, context: synod.Context) -> dict[str, Any]:
    return {
        "jobId": context.job_id,
        "attempt": context.attempt,
        "failures": context.failures,
        "isLastTry": context.is_last_try,
        "fencingToken": str(context.fencing_token),
        "results": dict(context.results),
        "arrayIndex": context.array_index,
        "arraySize": context.array_size,
        "item": context.item,
        "params": dict(context.params),
        "date": context.date,
        "scheduleId": context.schedule_id,
        "nominalMs": context.nominal and round(context.nominal.timestamp() * 1000),
    }
