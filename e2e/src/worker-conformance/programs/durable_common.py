"""What the two forms of the handler `durable` share."""

import json
from datetime import timedelta
from pathlib import Path
from typing import Any

import synod
from handlers import ConformanceError

POLL_SECONDS = 0.02


def record_start(file: str, operation: dict[str, Any], key: str) -> None:
    with open(file, "a") as lines:
        lines.write(f"{operation['step']} {key}\n")


def fail_if_due(operation: dict[str, Any], context: synod.Context) -> None:
    if operation.get("failsIn") == context.attempt:
        raise ConformanceError(f"{operation['step']} failed")


def has_started(file: str, step: str) -> bool:
    return any(line.startswith(f"{step} ") for line in Path(file).read_text().splitlines())


def record_pause(file: str, name: str) -> None:
    with open(file, "a") as lines:
        lines.write(f"{name} paused\n")


def is_resumed(file: str, name: str) -> bool:
    return f"{name} resumed" in Path(file).read_text().splitlines()


def perform_wait(operation: dict[str, Any], context: synod.Context) -> Any:
    """In a coroutine, this returns an awaitable."""
    if "sleep" in operation:
        return context.sleep(operation["sleep"], timedelta(milliseconds=operation["ms"]))
    if "signal" in operation:
        timeout = timedelta(milliseconds=operation["timeoutMs"]) if "timeoutMs" in operation else None
        return context.wait_for_signal(operation["signal"], timeout=timeout)
    if "call" in operation:
        return context.call(operation["call"], _job(operation["handler"], operation["payload"]))
    jobs = [_job(operation["handler"], payload) for payload in operation["payloads"]]
    return context.call_all(operation["callAll"], jobs)


def describe_error(error: Exception) -> dict[str, str]:
    if isinstance(error, ConformanceError):
        return {"error": type(error).__name__, "message": str(error)}
    return {"error": type(error).__name__}


def _job(handler: str, payload: object) -> Any:
    return {"handler": {"handler": handler, "payload": json.dumps(payload).encode()}}
