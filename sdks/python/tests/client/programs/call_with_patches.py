"""Makes every kind of call to each URL in a process that a library has patched, and prints how each one ended.

Usage: call_with_patches.py LIBRARY WHEN URL..., where WHEN is `before` or `after` the creation of the clients.
"""

import importlib
import json
import sys
from collections.abc import Callable
from typing import Any

PATCHES = {
    "gevent": ("gevent.monkey", "patch_all"),
    "eventlet": ("eventlet", "monkey_patch"),
    "truststore": ("truststore", "inject_into_ssl"),
}


def patch(library: str) -> None:
    if library in PATCHES:
        module, function = PATCHES[library]
        getattr(importlib.import_module(module), function)()


def outcome_of(call: Callable[[], object]) -> str:
    try:
        call()
    except Exception as error:
        return f"{type(error).__name__}: {error}"
    return "ok"


def outcomes_of_calls(client: Any, async_client: Any) -> dict[str, str]:
    import asyncio

    from synod.client._request import upload

    async def read_events() -> None:
        async for _ in async_client.events():
            pass

    archive = bytes(1_000_000)
    calls: dict[str, Callable[[], object]] = {
        "call": lambda: client.get("j1"),
        "stream": lambda: list(client.events()),
        "upload": lambda: client._calls.send(upload(archive)),
    }
    # A program with greenlets has no use for asyncio.
    if "greenlet" not in sys.modules:
        calls["async call"] = lambda: asyncio.run(async_client.get("j1"))
        calls["async stream"] = lambda: asyncio.run(read_events())
        calls["async upload"] = lambda: asyncio.run(async_client._calls.send(upload(archive)))
    return {name: outcome_of(call) for name, call in calls.items()}


def main(library: str, when: str, *urls: str) -> None:
    if when == "before":
        patch(library)

    from synod.client import AsyncClient, Client

    clients = [(Client(url), AsyncClient(url)) for url in urls]
    if when == "after":
        patch(library)
    print(json.dumps([outcomes_of_calls(*pair) for pair in clients]))


if __name__ == "__main__":
    main(*sys.argv[1:])
