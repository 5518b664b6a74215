"""The handlers `hold` and `program` as coroutines, whose tasks the worker cancels."""

import asyncio
import subprocess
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


@synod.handler("program")
async def program(payload: dict[str, Any], context: synod.Context) -> None:
    command = [*payload["command"], str(context.attempt)]
    if payload["action"] == "block":
        subprocess.run(command, check=True)
        return
    process = await asyncio.create_subprocess_exec(*command, stdout=subprocess.PIPE)
    await process.stdout.readline()
    if payload["action"] == "fail":
        raise RuntimeError("the program is left behind")
    if payload["action"] == "wait" and await process.wait() != 0:
        raise subprocess.CalledProcessError(process.returncode, command)
