"""A module whose import creates things that forked children inherit."""

import asyncio
import os
import socket
import tempfile
import time
from pathlib import Path

import synod

socket.setdefaulttimeout(0.001)
IMPORTER = os.getpid()
FOLDER = tempfile.TemporaryDirectory()
LOOP = asyncio.get_event_loop()


@synod.handler("describe")
async def describe() -> tuple[int, int, str]:
    print("described")
    assert asyncio.get_running_loop() is LOOP
    assert await asyncio.to_thread(os.path.isdir, FOLDER.name)
    return IMPORTER, os.getpid(), FOLDER.name


@synod.handler("outlive")
def outlive() -> None:
    Path("started").touch()
    while not Path("release").exists():
        time.sleep(0.02)
