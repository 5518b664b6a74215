"""Handlers that write to `os.environ`."""

import functools
import importlib
import os
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest import mock

import synod


class Storage:
    def __init__(self, key_file: str) -> None:
        os.environ["KEY_FILE"] = key_file


@functools.cache
def storage() -> Storage:
    return Storage("shop.json")


@synod.handler("read_variable")
def read_variable(name: str) -> tuple[str | None, int]:
    return os.environ.get(name), os.getpid()


@synod.handler("upload")
def upload() -> str | None:
    storage()
    return os.environ.get("KEY_FILE")


@synod.handler("change_variables")
def change_variables(how: str) -> None:
    if how == "delete":
        del os.environ["PATH"]
    elif how == "clear":
        os.environ.clear()
    elif how == "putenv":
        os.putenv("PATH", "nowhere")
    elif how == "in a pool":
        with ThreadPoolExecutor() as pool:
            pool.submit(os.environ.update, REGION="north")
    else:
        os.environ = {}  # type: ignore[assignment]  # noqa: B003


@synod.handler("import_module")
def import_module(name: str) -> None:
    importlib.import_module(name)


@synod.handler("change_for_a_while")
def change_for_a_while() -> None:
    with mock.patch.dict(os.environ, TENANT="a"):
        Path("started").touch()
        while not Path("release").exists():
            time.sleep(0.01)
