"""A large value in the supervisor's memory."""

import hashlib
import itertools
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

    def split(self) -> list["Value"]:
        """Returns the values of a batch."""
        whole = b"".join(self.chunks)
        bounds = itertools.pairwise(itertools.accumulate(self.value_sizes, initial=0))
        contents = [whole[start:end] for start, end in bounds]
        return [Value(hashlib.sha256(content).hexdigest(), [content]) for content in contents]

    def to_messages(self, number: int) -> list[Chunk]:
        return [Chunk(number, chunk) for chunk in self.chunks]
