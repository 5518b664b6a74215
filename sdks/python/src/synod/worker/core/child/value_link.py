"""The child's side of large values. They pass to and from the supervisor in chunks, between other messages."""

import contextvars
import hashlib
import itertools
import threading
from collections import defaultdict
from collections.abc import Callable
from concurrent.futures import Future

from synod._journal.entries import ValueProblem, ValueRef
from synod.worker.core.child.link import Link
from synod.worker.core.messages import CHUNK_BYTES, Chunk, Download, Transferred, Upload


class ValueLink:
    """Serves all attempts of the process. One thread may call `receive` and `take`, and any thread the rest."""

    def __init__(self, link: Link) -> None:
        self._link = link
        self._numbers = itertools.count(1)
        self._chunks: dict[int, list[bytes]] = defaultdict(list)
        self._unanswered: dict[int, Future[bytes | ValueProblem]] = {}

    def download(self, key: int, ref: ValueRef) -> Future[bytes | ValueProblem]:
        number = next(self._numbers)
        answer = self._unanswered[number] = Future()
        self._link.send(Download(key, number, ref.sha256, ref.size_bytes))
        return answer

    def upload(
        self, key: int, data: bytes, sha256: str, *, keeps_trying: bool, value_sizes: tuple[int, ...] = ()
    ) -> ValueProblem | None:
        """Blocks until the value is stored, or the supervisor has given up."""
        number = self.send(data)
        answer = self._unanswered[number] = Future()
        self._link.send(Upload(key, number, sha256, keeps_trying, value_sizes))
        outcome = answer.result()
        return outcome if isinstance(outcome, ValueProblem) else None

    def send(self, data: bytes) -> int:
        """Hands a value to the supervisor, and returns the number by which a later message names it."""
        number = next(self._numbers)
        for start in range(0, len(data), CHUNK_BYTES):
            self._link.send(Chunk(number, data[start : start + CHUNK_BYTES]))
        return number

    def receive(self, message: Chunk | Transferred) -> None:
        if isinstance(message, Chunk):
            self._chunks[message.number].append(message.data)
            return
        outcome = self.take(message.number) if message.problem is None else ValueProblem(*message.problem)
        self._unanswered.pop(message.number).set_result(outcome)

    def take(self, number: int) -> bytes:
        return b"".join(self._chunks.pop(number, ()))


def hash_of(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def in_background(function: Callable[[], None]) -> None:
    """Hashing and sending a value takes too long for an event loop that other attempts share."""
    thread = threading.Thread(target=function, name="synod-worker-values", daemon=True)
    # In the attempt's context, the thread would count as the handler's own work.
    contextvars.Context().run(thread.start)
