"""The handlers `hold` and `program` as plain functions. `hold` polls for its cancellation."""

import select
import socket
import subprocess
from typing import Any

import synod

POLL_SECONDS = 0.02


@synod.handler("hold")
def hold(payload: dict[str, Any], context: synod.Context) -> None:
    context.log("holding")
    context.progress(0.5, "halfway")
    with socket.create_connection(("127.0.0.1", payload["port"])) as connection:
        connection.sendall(f"{context.attempt}\n".encode())
        while not select.select([connection], [], [], POLL_SECONDS)[0]:
            # The worker doesn't interrupt a handler that looks for its cancellation, even if it then ignores it.
            if context.cancelled and not payload["stubborn"]:
                context.raise_if_cancelled()


@synod.handler("program")
def program(payload: dict[str, Any], context: synod.Context) -> None:
    command = [*payload["command"], str(context.attempt)]
    if payload["action"] in ("wait", "block"):
        subprocess.run(command, check=True)
        return
    subprocess.Popen(command, stdout=subprocess.PIPE).stdout.readline()
    if payload["action"] == "fail":
        raise RuntimeError("the program is left behind")
