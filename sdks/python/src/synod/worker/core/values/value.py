"""A large value in the supervisor's memory."""

from collections.abc import Sequence
from typing import NamedTuple

from synod.worker.core.messages import Chunk


class Value(NamedTuple):
    """A value stays in chunks, because joining or copying it at once would hold up the supervisor."""

    sha256: str
    chunks: Sequence[bytes]
    value_sizes: Sequence[int] = ()
    """If this is a batch of small values, the size of each."""

    @property
    def size_bytes(self) -> int:
        return sum(map(len, self.chunks))

    def to_messages(self, number: int) -> list[Chunk]:
        return [Chunk(number, chunk) for chunk in self.chunks]
