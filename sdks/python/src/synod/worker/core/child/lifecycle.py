"""Calls the application's hooks for this process's start and stop, and its listeners for the ends of attempts."""

import asyncio
import math
import os
import queue
import threading
import time
from collections.abc import Awaitable
from datetime import timedelta
from typing import Any

from synod.hooks import events, registry
from synod.hooks.bridge import Bridge
from synod.worker.core import messages
from synod.worker.core.child.link import Link
from synod.worker.core.child.output import current_key
from synod.worker.core.child.process import Process

# How long an exiting process works off waiting events. Staying longer could keep its successors from starting.
_BACKLOG_SECONDS = 1


def run_start_hooks(process: Process) -> None:
    """An `async def` hook runs on the handlers' loop, so that they can use the connections that it opens."""
    for hook in registry.at_start.hooks():
        events.call_hook(hook, process.loop.run_until_complete)
        # The hook may have started tasks, which must run between attempts too.
        process.has_used_loop |= bool(asyncio.all_tasks(process.loop))


def run_stop_hooks(loop: asyncio.AbstractEventLoop) -> None:
    def wait_for(awaitable: Awaitable[Any]) -> None:
        if loop.is_closed() or loop.is_running():
            Bridge().wait_for(lambda: awaitable)
        else:
            loop.run_until_complete(awaitable)

    # An attempt that has left work behind still counts as running, but this output is not its own.
    current_key.set(messages.STOP_HOOKS_KEY)
    for hook in reversed(registry.at_stop.hooks()):
        events.call_logging_errors(hook, wait_for)


class Listeners:
    """Calls the listeners in a thread of their own, so that neither they nor the handlers wait for the other."""

    def __init__(self, link: Link) -> None:
        self._link = link
        self._queue: queue.SimpleQueue[messages.Notify | None] = queue.SimpleQueue()
        self._stop_at = math.inf
        self._thread = threading.Thread(target=self._serve, name="synod-worker-listeners", daemon=True)

    def add(self, notification: messages.Notify) -> None:
        """The supervisor limits how many events can wait here."""
        self._queue.put(notification)
        if self._thread.ident is None:
            self._thread.start()

    def close(self) -> None:
        """Waits until no listener runs. The supervisor sends the unanswered events to another process."""
        self._stop_at = time.monotonic() + _BACKLOG_SECONDS
        self._queue.put(None)
        if self._thread.is_alive():
            self._thread.join()

    def _serve(self) -> None:
        current_key.set(messages.LISTENERS_KEY)
        loop = asyncio.new_event_loop()
        while (notification := self._queue.get()) is not None and time.monotonic() < self._stop_at:
            fields = notification.fields
            duration = timedelta(milliseconds=fields.pop("duration_ms"))
            events.notify(events.AttemptEvent(**fields, duration=duration), loop.run_until_complete)
            if self._link.is_inherited:
                os._exit(0)
            self._link.send(messages.Notified())
        loop.close()
