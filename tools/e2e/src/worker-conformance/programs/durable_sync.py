"""The handler `durable` as a plain function, which performs concurrent operations in threads."""

import asyncio
import time
from concurrent.futures import ThreadPoolExecutor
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
from durable_tasks import perform_script


@synod.handler("durable")
def durable(payload: dict[str, Any], context: synod.Context) -> list[Any]:
    def run_step(operation: dict[str, Any], key: str) -> dict[str, Any]:
        record_start(payload["file"], operation, key)
        while "meets" in operation and not has_started(payload["file"], operation["meets"]):
            context.raise_if_cancelled()
            time.sleep(POLL_SECONDS)
        fail_if_due(operation, context)
        if "inside" in operation:
            perform(operation["inside"])
        return step_result(operation, context)

    def perform(operation: dict[str, Any]) -> Any:
        if "step" in operation:
            return context.step(operation["step"], lambda key: run_step(operation, key), **step_options(operation))
        if "receive" in operation:
            return describe_messages(context.receive(operation["receive"], **receive_options(operation)))
        if "restart" in operation:
            context.restart({**payload, "script": operation["restart"]})
        if "cancellable" in operation:
            try:
                return perform(operation["cancellable"])
            except synod.JobCancelled:
                for undo in operation["cleanUp"]:
                    perform(undo)
                raise
        if "all" in operation:
            with ThreadPoolExecutor(len(operation["all"])) as pool:
                return list(pool.map(perform, operation["all"]))
        if "race" in operation:
            # Only tasks are replayed in order.
            return asyncio.run(perform_script([operation], payload, context))[0]
        if "try" in operation:
            try:
                return perform(operation["try"])
            except Exception as error:
                return describe_error(error)
        if "pause" in operation:
            record_pause(payload["file"], operation["pause"])
            while not is_resumed(payload["file"], operation["pause"]):
                time.sleep(POLL_SECONDS)
            return None
        if "snoozeIn" in operation:
            return context.snooze(timedelta(0)) if context.attempt == operation["snoozeIn"] else None
        return perform_wait(operation, context)

    return [perform(operation) for operation in payload["script"]]
