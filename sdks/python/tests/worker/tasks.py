"""The handlers of the worker's tests. They talk to the tests through files in the worker's directory."""

import asyncio
import ctypes
import fcntl
import itertools
import json
import logging
import multiprocessing
import os
import resource
import signal
import subprocess
import sys
import threading
import time
from collections import deque
from pathlib import Path

import synod

logger = logging.getLogger("shop")


def append_line(path: str, value: object) -> None:
    with open(path, "a") as file:
        file.write(f"{value}\n")


def wait_for_release() -> None:
    while not Path("release").exists():
        time.sleep(0.01)


@synod.handler("pid")
def pid() -> int:
    return os.getpid()


@synod.handler("length", queue="texts")
def length(text: str) -> int:
    return len(text)


@synod.handler("own_spec")
def own_spec(_: None, context: synod.Context) -> str:
    return repr(context.spec)


@synod.handler("record")
def record(number: int) -> None:
    append_line("runs", number)
    if number >= 500:
        Path("started").touch()
        wait_for_release()


@synod.handler("hold")
def hold(name: str, context: synod.Context) -> int:
    """Ignores requests to stop."""
    print(f"{name} starts")
    append_line("started", name)
    wait_for_release()
    logger.info("%s ends", name)
    return context.attempt


@synod.handler("hold_gil")
def hold_gil(seconds: int) -> int:
    # Unlike CDLL, PyDLL doesn't release the GIL. `sleep` returns the seconds that remain.
    return int(ctypes.PyDLL(None).sleep(seconds))


def start_daemon(lock: int) -> None:
    """Starts an orphan that is as far from this process as the worker promises to follow it."""
    detach = os.setpgrp if os.environ.get("SYNOD_TEST_SYSTEM") == "posix" else os.setsid
    subprocess.run("sleep 600 &", shell=True, check=True, pass_fds=[lock], preexec_fn=detach)


def lock_and_start_daemon() -> bool:
    """Takes a lock that lasts while this process or its daemon lives. Returns False if the lock is taken."""
    lock = os.open("lock", os.O_CREAT | os.O_RDWR)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    start_daemon(lock)
    Path("started").touch()
    return True


@synod.handler("spin")
def spin(_: None, context: synod.Context) -> bool:
    """The first attempt loops forever in native code. Later attempts return whether all its processes are gone."""
    is_alone = lock_and_start_daemon()
    if context.attempt == 1:
        deque(itertools.repeat(None), maxlen=0)
    return is_alone


@synod.handler("abandon_daemon")
async def abandon_daemon() -> None:
    lock_and_start_daemon()
    await asyncio.Future()


@synod.handler("sleep")
async def sleep() -> None:
    Path("started").touch()
    await asyncio.Future()


@synod.handler("crash")
def crash(how: str, context: synod.Context) -> None:
    if context.attempt > 1:
        return
    lock_and_start_daemon()
    if how == "segfault":
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        ctypes.string_at(0)
    if how == "kill":
        signal.raise_signal(signal.SIGKILL)
    os._exit(3)


@synod.handler("misbehave")
def misbehave(how: str) -> str:
    if how == "exit":
        sys.exit(2)
    if how == "unicode":
        raise ValueError("\udc80" + "\N{COLLISION SYMBOL}" * 5_000)
    return "x" * 2**26


@synod.handler("chatter")
def chatter(order: dict[str, int], context: synod.Context) -> int:
    print("printed")
    logger.info("logged")
    subprocess.run(["echo", "from a program"], check=True)
    context.progress(0.1, value={"rows": 5})
    context.progress(0.5, "half")
    return order["missing"]


@synod.handler("flood")
def flood() -> None:
    print("line\n" * 1_000_000 + "last")


@synod.handler("fail_at_length")
def fail_at_length() -> None:
    Path("started").touch()
    wait_for_release()
    print("line\n" * 5_000, end="")
    raise RuntimeError("after much output")


@synod.handler("use_pool")
def use_pool(start_method: str) -> list[int]:
    with multiprocessing.get_context(start_method).Pool(1) as pool:
        return pool.map(abs, [-1, -2])


leaked: list[bytes] = []


@synod.handler("leak")
def leak(number: int) -> None:
    leaked.append(b"x" * 256 * 1024)
    append_line("runs", f"{number} {os.getpid()}")


@synod.handler("finish_later")
def finish_later() -> None:
    def finish() -> None:
        wait_for_release()
        Path("finished").touch()

    threading.Thread(target=finish).start()


@synod.handler("stammer")
def stammer(name: str) -> None:
    print(name, end="", flush=True)
    Path("started").touch()
    wait_for_release()
    print(" and", name, end="")


@synod.handler("blab")
def blab(login: dict[str, str | int]) -> None:
    print(login)
    print(json.dumps(login))
    raise ValueError(login["password"])


@synod.handler("spell", secret_payload=True)
def spell(password: str) -> None:
    logger.info("logged %r", password)
    subprocess.run(["echo", "echoed", password], check=True)
    for letter in password:
        print(letter, end="", flush=True)


@synod.handler("blab_later", secret_payload=True)
def blab_later(order: dict[str, str]) -> None:
    """Leaves a thread or a program, which prints the password once another job has started."""

    def blab() -> None:
        while not Path("started").exists():
            time.sleep(0.01)
        print("late", order["password"])
        Path("printed").touch()

    if order["leave"] == "program":
        script = 'until [ -e started ]; do sleep 0.01; done; echo late "$0"; touch printed'
        subprocess.Popen(["sh", "-c", script, order["password"]])
    else:
        threading.Thread(target=blab, daemon=order["leave"] == "daemon").start()


@synod.handler("repeat")
def repeat(text: str, context: synod.Context) -> None:
    print(text)
    context.progress(1, value=text)
