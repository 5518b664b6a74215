"""Lets the attempts of a worker share the values that any of them has downloaded, or is downloading."""

import asyncio
import itertools
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from random import Random

from synod._journal.entries import ValueProblem
from synod.worker.core.values.value import Value

_MAX_BYTES = 64 * 1024 * 1024
# A smaller value counts as this large, which bounds the number of entries.
_MIN_ENTRY_BYTES = 1024


@dataclass
class _Entry:
    value: Value
    room_bytes: int
    last_use: int


class ValueCache:
    """To make room, the cache draws two values and evicts the less recently used one.

    A replay reads its values in the same order each time, so with strict LRU, a replay that is slightly larger than
    the cache would lose each value just before it needs that value.
    """

    def __init__(self, random: Random, max_bytes: int = _MAX_BYTES) -> None:
        self._random = random
        self._max_bytes = max_bytes
        self._kept_bytes = 0
        self._uses = itertools.count()
        self._by_hash: dict[str, _Entry] = {}
        self._entries: list[_Entry] = []
        self._running: dict[str, asyncio.Future[Value | ValueProblem | None]] = {}

    async def read(self, sha256: str, download: Callable[[], Awaitable[Value | ValueProblem]]) -> Value | ValueProblem:
        """`download` gets the value in the name of the caller's attempt, and checks its hash."""
        while (running := self._running.get(sha256)) is not None:
            shared = await asyncio.shield(running)
            # Of the failures of another attempt's download, only an outage applies to every attempt.
            if shared is not None and (isinstance(shared, Value) or shared.kind == "unavailable"):
                return shared
        if (entry := self._by_hash.get(sha256)) is not None:
            entry.last_use = next(self._uses)
            return entry.value

        self._running[sha256] = asyncio.Future()
        outcome = None
        try:
            outcome = await download()
            if isinstance(outcome, Value):
                self._keep(outcome)
            return outcome
        finally:
            self._running.pop(sha256).set_result(outcome)

    def _keep(self, value: Value) -> None:
        entry = _Entry(value, max(value.size_bytes, _MIN_ENTRY_BYTES), next(self._uses))
        if entry.room_bytes > self._max_bytes:
            return
        while self._kept_bytes + entry.room_bytes > self._max_bytes:
            self._evict_one()
        self._by_hash[value.sha256] = entry
        self._entries.append(entry)
        self._kept_bytes += entry.room_bytes

    def _evict_one(self) -> None:
        entries = self._entries
        index = min(self._random.choices(range(len(entries)), k=2), key=lambda drawn: entries[drawn].last_use)
        entries[index], entries[-1] = entries[-1], entries[index]
        evicted = entries.pop()
        del self._by_hash[evicted.value.sha256]
        self._kept_bytes -= evicted.room_bytes
