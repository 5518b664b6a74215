"""Performs the operations of the handler `durable` on an event loop."""

import asyncio
import time
from datetime import timedelta
from typing import Any

import synod
from durable_common import (
    POLL_SECONDS,
    describe_error,
    describe_messages,
    fail_if_due,
    has_started,
    is_resumed,
    perform_wait,
    receive_options,
    record_pause,
    record_start,
    step_options,
    step_result,
)


async def perform_script(script: list[dict[str, Any]], payload: dict[str, Any], context: Any) -> list[Any]:
    async def run_step(operation: dict[str, Any], key: str) -> dict[str, Any]:
        record_start(payload["file"], operation, key)
        while "meets" in operation and not has_started(payload["file"], operation["meets"]):
            if operation.get("blocks"):
                time.sleep(POLL_SECONDS)
            else:
                await asyncio.sleep(POLL_SECONDS)
        fail_if_due(operation, context)
        if "inside" in operation:
            await perform(operation["inside"])
        return step_result(operation, context)

    async def race(rivals: list[asyncio.Task[Any]]) -> int:
        done, pending = await asyncio.wait(rivals, return_when=asyncio.FIRST_COMPLETED)
        for task in pending:
            task.cancel()
        winner = next(index for index, task in enumerate(rivals) if task in done)
        await asyncio.gather(*pending, return_exceptions=True)
        rivals[winner].result()
        record_start(payload["file"], {"step": f"won-{winner}"}, "race")
        return winner

    async def perform(operation: dict[str, Any]) -> Any:
        if "step" in operation:
            return await context.step(
                operation["step"], lambda key: run_step(operation, key), **step_options(operation)
            )
        if "receive" in operation:
            return describe_messages(await context.receive(operation["receive"], **receive_options(operation)))
        if "restart" in operation:
            context.restart({**payload, "script": operation["restart"]})
        if "cancellable" in operation:
            try:
                return await perform(operation["cancellable"])
            except synod.JobCancelled:
                for undo in operation["cleanUp"]:
                    await perform(undo)
                raise
        if "all" in operation:
            return await asyncio.gather(*map(perform, operation["all"]))
        if "race" in operation:
            return await race([asyncio.ensure_future(perform(rival)) for rival in operation["race"]])
        if "try" in operation:
            try:
                return await perform(operation["try"])
            except Exception as error:
                return describe_error(error)
        if "pause" in operation:
            record_pause(payload["file"], operation["pause"])
            while not is_resumed(payload["file"], operation["pause"]):
                await asyncio.sleep(POLL_SECONDS)
            return None
        if "snoozeIn" in operation:
            return context.snooze(timedelta(0)) if context.attempt == operation["snoozeIn"] else None
        return await perform_wait(operation, context)

    return [await perform(operation) for operation in script]
