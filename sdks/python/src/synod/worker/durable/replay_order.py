"""Hands out stored outcomes to tasks in the order in which the handler first got them.

So `asyncio.wait`, `as_completed` and `gather` see the same first result, or the same first error, in a replay.
"""

from __future__ import annotations

import asyncio
import heapq
from collections import deque
from collections.abc import Sequence

from synod.worker.durable import stored_errors
from synod.worker.durable.entries import Entry
from synod.worker.durable.runtimes import TURNS_FOR_OTHER_TASKS


class ReplayOrder:
    """Serves the tasks of one event loop."""

    def __init__(self, entries: Sequence[Entry]) -> None:
        self._positions = _positions_of(entries)
        self._expected = deque(sorted(self._positions, key=self._positions.__getitem__))
        self._pending: list[tuple[float, str, asyncio.Future[None]]] = []
        self._last_task: asyncio.Task[object] | None = None
        self._idle = asyncio.Event()
        self._idle.set()

    async def turn_of(self, name: str) -> None:
        """Returns when the entry is the earliest that any task asks for, and the previous one has had its effect."""
        task = asyncio.current_task()
        is_next = bool(self._expected) and self._expected[0] == name
        # A handler that makes one call after another needs no pause.
        if not (is_next and self._idle.is_set() and self._last_task in (None, task)):
            turn = asyncio.get_running_loop().create_future()
            heapq.heappush(self._pending, (self._positions[name], name, turn))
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
            *_, turn = heapq.heappop(self._pending)
            if not turn.cancelled():
                turn.set_result(None)
        asyncio.get_running_loop().call_soon(self._release_after, turns - 1 if turns else TURNS_FOR_OTHER_TASKS)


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
