"""The handler `durable` as a coroutine, which performs concurrent operations in tasks."""

from typing import Any

import synod
from durable_tasks import perform_script


@synod.handler("durable")
async def durable(payload: dict[str, Any], context: synod.AsyncContext) -> list[Any]:
    return await perform_script(payload["script"], payload, context)
