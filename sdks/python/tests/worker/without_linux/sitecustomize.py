"""With this folder in PYTHONPATH, each Python process lacks what macOS lacks."""

import importlib
import os
import runpy
import select
import socket
import sys
from pathlib import Path
from typing import Any

LINUX_ONLY = runpy.run_path(str(Path(__file__).parents[3] / "lint" / "linux_only.py"))
MACOS_SOCKET_BUFFER_BYTES = 8_192


def remove_attributes() -> None:
    for module_name, pattern in LINUX_ONLY["ATTRIBUTES"].items():
        module = importlib.import_module(module_name)
        for name in filter(pattern.fullmatch, dir(module)):
            delattr(module, name)
    # Some builds for macOS lack this too.
    del select.poll
    if sys.version_info >= (3, 13):
        # On Linux, this function calls `sched_getaffinity`.
        os.process_cpu_count = lambda: os.cpu_count() or 1


def refuse_linux(event: str, arguments: tuple[Any, ...]) -> None:
    """The error is no OSError, because the caller might take that for a process that has ended."""
    if event in ("open", "os.listdir", "os.scandir") and not isinstance(arguments[0], int | None):
        if LINUX_ONLY["PATH"].match(os.fsdecode(arguments[0])):
            raise AssertionError(f"only Linux has {arguments[0]}")
    elif event == "ctypes.dlsym" and arguments[1] == "prctl":
        raise AssertionError("only Linux has prctl")


def include_watchdogs(event: str, arguments: tuple[Any, ...]) -> None:
    """A watchdog starts with options that would keep Python from loading this file."""
    if event == "subprocess.Popen" and arguments[1][1:3] == ["-I", "-S"]:
        del arguments[1][1:3]


def shrink_socket_buffers() -> None:
    create_pair = socket.socketpair

    def create_small_pair(*arguments: Any) -> tuple[socket.socket, socket.socket]:
        pair = create_pair(*arguments)
        for end in pair:
            # Linux doubles the value.
            end.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, MACOS_SOCKET_BUFFER_BYTES // 2)
        return pair

    socket.socketpair = create_small_pair  # type: ignore[assignment]


# The module `socket` has imported `selectors`, which has already chosen epoll.
sys.modules.pop("selectors", None)
remove_attributes()
shrink_socket_buffers()
sys.addaudithook(refuse_linux)
sys.addaudithook(include_watchdogs)
