"""An application with middleware, hooks and listeners. Only workers import it, because it registers them."""

import asyncio
import functools
import os
import threading
from contextvars import ContextVar
from datetime import timedelta
from pathlib import Path
from typing import Any

import synod

path: ContextVar[str] = ContextVar("path", default="")
local = threading.local()
stack: list[Any] = []
start_loops: list[asyncio.AbstractEventLoop] = []


def record(file: str, line: str) -> None:
    with open(file, "a") as output:
        output.write(f"{line}\n")


def create_middleware(kind: str) -> Any:
    def plain(context: synod.Context, next: Any) -> Any:
        path.set(f"{path.get()}def ")
        local.job_id = context.job_id
        try:
            return next()
        finally:
            record(f"trail-{context.job_id}", "def")

    async def coroutine(context: synod.Context, next: Any) -> Any:
        path.set(f"{path.get()}async ")
        try:
            return await next()
        finally:
            await asyncio.sleep(0)
            record(f"trail-{context.job_id}", "async")

    return plain if kind == "def" else coroutine


@synod.handler("use")
def use(kinds: list[str]) -> int:
    while stack:
        synod.remove_hook(stack.pop())
    stack.extend(synod.middleware(create_middleware(kind)) for kind in kinds)
    return os.getpid()


@synod.handler("def")
def blocking(how: str, context: synod.Context) -> list[Any]:
    try:
        if how == "wait":
            Path("started").touch()
            context.wait_cancelled()
            context.raise_if_cancelled()
        if how == "crash":
            os._exit(3)
        if how == "snooze" and context.attempt == 1:
            context.snooze(timedelta(0))
        if how == "raise":
            raise KeyError(how)
        is_main = threading.current_thread() is threading.main_thread()
        return [path.get().split(), getattr(local, "job_id", None) == context.job_id, is_main]
    finally:
        record(f"trail-{context.job_id}", "handler")


@synod.handler("async")
async def asynchronous(how: str, context: synod.Context) -> list[Any]:
    try:
        await asyncio.sleep(0)
        if how == "wait":
            Path("started").touch()
            await asyncio.Future()
        return [path.get().split(), asyncio.get_running_loop() is start_loops[0]]
    finally:
        record(f"trail-{context.job_id}", "handler")


@synod.handler("wrapped")
@functools.wraps(asynchronous.function)
def wrapped(*arguments: Any) -> Any:
    return asynchronous.function(*arguments)


@synod.on_process_start
async def start() -> None:
    start_loops.append(asyncio.get_running_loop())
    record("lifecycle", "start")


@synod.on_process_stop
async def stop() -> None:
    record("lifecycle", "stop")


@synod.on_attempt("finished")
def listen(event: synod.AttemptEvent) -> None:
    print("the listener got", event.payload)
    if event.labels.get("listener") == "crashes" and not Path("listener-crashed").exists():
        Path("listener-crashed").touch()
        os._exit(1)
    record(f"events-{event.job_id}", f"{event.outcome} {event.error_type}".strip())
