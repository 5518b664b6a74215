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


def step_result(operation: dict[str, Any], context: synod.Context) -> dict[str, Any]:
    if "copies" in operation:
        return {"attempt": context.attempt, "text": operation["step"] * operation["copies"]}
    return {"attempt": context.attempt}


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
        return context.wait_for_signal(operation["signal"], timeout=_timeout(operation))
    if "call" in operation:
        return context.call(operation["call"], _job(operation["handler"], operation["payload"]))
    jobs = [_job(operation["handler"], payload) for payload in operation["payloads"]]
    return context.call_all(operation["callAll"], jobs)


def step_options(operation: dict[str, Any]) -> dict[str, Any]:
    options: dict[str, Any] = {"timeout": _timeout(operation)}
    if retry := operation.get("retry"):
        options["retry"] = {"max_attempts": retry["maxAttempts"], "initial": timedelta(milliseconds=retry["initialMs"])}
    return options


def receive_options(operation: dict[str, Any]) -> dict[str, Any]:
    options = {name: operation[name] for name in ("topics", "max") if name in operation}
    return {**options, "timeout": _timeout(operation)}


def describe_messages(messages: list[synod.Message]) -> list[dict[str, Any]]:
    return [{"topic": message.topic, "data": message.data} for message in messages]


def describe_error(error: Exception) -> dict[str, Any]:
    if isinstance(error, synod.StepFailed):
        return {"error": type(error).__name__, "errorName": error.error_name, "tries": error.tries}
    if isinstance(error, ConformanceError):
        return {"error": type(error).__name__, "message": str(error)}
    return {"error": type(error).__name__}


def _timeout(operation: dict[str, Any]) -> timedelta | None:
    return timedelta(milliseconds=operation["timeoutMs"]) if "timeoutMs" in operation else None


def _job(handler: str, payload: object) -> Any:
    return {"handler": {"handler": handler, "payload": json.dumps(payload).encode()}}
