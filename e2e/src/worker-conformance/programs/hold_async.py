"""The handler `hold` as a coroutine, whose task the worker cancels."""

import asyncio
from typing import Any

import synod


@synod.handler("hold")
async def hold(payload: dict[str, Any], context: synod.Context) -> None:
    context.log("holding")
    context.progress(0.5, "halfway")
    reader, writer = await asyncio.open_connection("127.0.0.1", payload["port"])
    try:
        writer.write(f"{context.attempt}\n".encode())
        await reader.readline()
    except asyncio.CancelledError:
        if not payload["stubborn"]:
            raise
        await reader.readline()
    finally:
        writer.close()
