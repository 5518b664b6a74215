"""Keeps journal writes until a coordinator answers them."""

import asyncio
from collections.abc import Callable, Iterable

from synod.worker.generated import wire

_MAX_BATCH_WRITES = 1_000
_MAX_BATCH_BYTES = 2 * 1024 * 1024

OnAnswer = Callable[[wire.JournalAnswer], None]


class JournalOutbox:
    """The outbox needs no size limit, because an attempt has only a few unanswered writes for each entry."""

    def __init__(self, due: asyncio.Event) -> None:
        self._due = due
        self._waiting: dict[int, wire.JournalWrite] = {}
        self._in_flight: dict[int, wire.JournalWrite] = {}
        self._listeners: dict[int, OnAnswer] = {}
        self._sequence = 0

    @property
    def has_unsent(self) -> bool:
        return bool(self._waiting)

    @property
    def oldest_in_flight(self) -> int | None:
        """The lowest sequence number that awaits its answer."""
        return next(iter(self._in_flight), None)

    def tokens_in_flight(self) -> set[int]:
        """The fencing tokens of the attempts whose writes await their answers."""
        return {write.attempt.fencing_token for write in self._in_flight.values()}

    def add(self, write: wire.JournalWrite, on_answer: OnAnswer) -> None:
        self._sequence += 1
        write.sequence = self._sequence
        self._waiting[write.sequence] = write
        self._listeners[write.sequence] = on_answer
        self._due.set()

    def next_batch(self) -> wire.JournalWrites | None:
        writes: list[wire.JournalWrite] = []
        size_bytes = 0
        for write in self._waiting.values():
            size_bytes += write.ByteSize()
            if writes and (len(writes) == _MAX_BATCH_WRITES or size_bytes > _MAX_BATCH_BYTES):
                break
            writes.append(write)
        for write in writes:
            self._in_flight[write.sequence] = self._waiting.pop(write.sequence)
        return wire.JournalWrites(writes=writes) if writes else None

    def answer(self, answers: Iterable[wire.JournalAnswer]) -> None:
        for answer in answers:
            if self._in_flight.pop(answer.sequence, None) is not None:
                self._listeners.pop(answer.sequence)(answer)

    def requeue(self) -> None:
        """Queues the unanswered writes again, in their order, for the next session."""
        self._waiting = self._in_flight | self._waiting
        self._in_flight = {}
