"""Hands out stored outcomes to tasks in the order in which the handler first got them.

So `asyncio.wait`, `as_completed` and `gather` see the same first result, or the same first error, in a replay.
"""

from __future__ import annotations

import asyncio
import heapq
from collections import deque
from collections.abc import Callable, Sequence
from concurrent.futures import Future
from contextlib import suppress
from functools import partial
from typing import Any

from synod._journal import stored_errors
from synod._journal.entries import Entry
from synod._journal.runtimes import TURNS_FOR_OTHER_TASKS

Load = Callable[[], Future[Any]]
"""Starts to download an entry's stored results, unless that has begun already."""


class ReplayOrder:
    """Serves the tasks of one event loop."""

    def __init__(self, entries: Sequence[Entry]) -> None:
        self._positions = _positions_of(entries)
        self._expected = deque(sorted(self._positions, key=self._positions.__getitem__))
        self._pending: list[tuple[float, str, asyncio.Future[None], Load | None]] = []
        self._last_task: asyncio.Task[object] | None = None
        self._idle = asyncio.Event()
        self._idle.set()

    async def turn_of(self, name: str, load: Load | None = None) -> None:
        """Returns when the entry is the earliest that any task asks for, and the previous one has had its effect.

        No later entry overtakes this one while its stored results are being loaded.
        """
        task = asyncio.current_task()
        is_next = bool(self._expected) and self._expected[0] == name
        # A handler that makes one call after another needs no pause.
        is_due = is_next and self._idle.is_set() and self._last_task in (None, task)
        if not is_due or (load is not None and not load().done()):
            turn = asyncio.get_running_loop().create_future()
            heapq.heappush(self._pending, (self._positions[name], name, turn, load))
            if self._idle.is_set():
                self._idle.clear()
                self._release_after(TURNS_FOR_OTHER_TASKS)
            await turn
        self._expected.remove(name)
        self._last_task = task

    async def until_idle(self) -> None:
        """Returns when the handler has got, and has reacted to, all outcomes that it has asked for."""
        await self._idle.wait()

    def _release_after(self, turns: int) -> None:
        if turns == 0:
            if not self._pending:
                self._idle.set()
                return
            _, _, turn, load = self._pending[0]
            if load is not None and not turn.cancelled() and not (loading := load()).done():
                loading.add_done_callback(partial(self._loaded, asyncio.get_running_loop()))
                return
            heapq.heappop(self._pending)
            if not turn.cancelled():
                turn.set_result(None)
        asyncio.get_running_loop().call_soon(self._release_after, turns - 1 if turns else TURNS_FOR_OTHER_TASKS)

    def _loaded(self, loop: asyncio.AbstractEventLoop, _: object) -> None:
        # The loop may have been closed meanwhile.
        with suppress(RuntimeError):
            loop.call_soon_threadsafe(self._release_after, 0)


def _positions_of(entries: Sequence[Entry]) -> dict[str, float]:
    """Returns each entry's place in the replay order.

    An error is stored only once it counts as caught, so the journal may list it after results that the handler got
    later. The error's details name the result that really preceded it.
    """
    positions: dict[str, float] = {}
    for index, entry in enumerate(entries):
        after = None if entry.error is None else stored_errors.previous_result_of(entry.error)
        previous = -1 if after == "" else positions.get(after or "")
        # The fraction keeps the order of several errors that follow the same result.
        positions[entry.name] = index if previous is None else previous + (index + 1) / (len(entries) + 1)
    return positions
