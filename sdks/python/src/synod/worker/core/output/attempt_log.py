"""Keeps the output of attempts in memory, for `synod job logs` and the console."""

import asyncio
import time
from collections import OrderedDict, deque
from collections.abc import AsyncIterator

from synod._progress_values import last_progress_value
from synod._secret_mask import SecretMask
from synod.worker.core.output.masked_stream import MaskedStream
from synod.worker.generated import wire

_MAX_STREAM_BYTES = 256 * 1024
_MAX_TIMES = 4_096
_TAIL_BYTES = 4_096
_CHUNK_BYTES = 64 * 1024
_MAX_RECENT_LOGS = 1_000
_MAX_RECENT_BYTES = 4 * 1024 * 1024


class StreamBuffer:
    """The most recent bytes of an attempt's stdout or stderr."""

    def __init__(self, stream: int) -> None:
        self._stream = stream
        self._data = bytearray()
        self._end = 0
        self._times: deque[tuple[int, int]] = deque(maxlen=_MAX_TIMES)
        """The position and the time in Unix milliseconds of each write."""
        self.progress_value: str | None = None
        """The JSON text of the last progress value in this stream, even if its line has been dropped."""

    def __len__(self) -> int:
        return len(self._data)

    def append(self, data: bytes) -> None:
        self._times.append((self._end, time.time_ns() // 1_000_000))
        self._end += len(data)
        self._data += data
        self.progress_value = last_progress_value(self._data, len(self._data) - len(data)) or self.progress_value
        del self._data[:-_MAX_STREAM_BYTES]

    def tail(self) -> bytes:
        """The part that the job's record keeps."""
        return bytes(self._data[-_TAIL_BYTES:])

    def chunk_at(self, position: int) -> wire.GetJobLogsResponse | None:
        if position >= self._end:
            return None
        oldest = self._end - len(self._data)
        start = max(position, oldest)
        end = min(self._end, start + _CHUNK_BYTES)
        return wire.GetJobLogsResponse(
            stream=self._stream,
            position=start,
            data=bytes(self._data[start - oldest : end - oldest]),
            truncated=start > position,
            times=self._times_between(start, end),
        )

    def _times_between(self, start: int, end: int) -> list[wire.LogTime]:
        times = []
        for position, time_ms in reversed(self._times):
            if position < end:
                times.append(wire.LogTime(position=position, time_ms=time_ms))
            if position <= start:
                break
        return times[::-1]


class AttemptLog:
    def __init__(self, secret_mask: SecretMask | None = None, *, masks_progress: bool = True) -> None:
        self.stdout = StreamBuffer(wire.LOG_STREAM_STDOUT)
        self.stderr = StreamBuffer(wire.LOG_STREAM_STDERR)
        self._masked_streams: dict[StreamBuffer, MaskedStream] = {}
        if secret_mask is not None:
            self._masked_streams = {
                buffer: MaskedStream(secret_mask, masks_progress=masks_progress)
                for buffer in (self.stdout, self.stderr)
            }
        self._closed = False
        self._changed = asyncio.Event()

    @property
    def size_bytes(self) -> int:
        return len(self.stdout) + len(self.stderr)

    @property
    def is_filling_up(self) -> bool:
        """True once a quarter of a stream's buffer is used. A reader that starts now can still get everything."""
        return max(len(self.stdout), len(self.stderr)) >= _MAX_STREAM_BYTES // 4

    def append(self, data: bytes, *, is_stderr: bool) -> None:
        buffer = self.stderr if is_stderr else self.stdout
        if self._masked_streams:
            data = self._masked_streams[buffer].push(data)
        if data:
            buffer.append(data)
            self._changed.set()

    def close(self) -> None:
        for buffer, stream in self._masked_streams.items():
            if rest := stream.flush():
                buffer.append(rest)
        # A closed log is kept for a while, and must not keep the payload.
        self._masked_streams = {}
        self._closed = True
        self._changed.set()

    async def read(self, request: wire.TailLogs) -> AsyncIterator[wire.GetJobLogsResponse]:
        positions = {self.stdout: request.stdout_position, self.stderr: request.stderr_position}
        while True:
            caught_up = True
            for buffer in positions:
                if chunk := buffer.chunk_at(positions[buffer]):
                    caught_up = False
                    positions[buffer] = chunk.position + len(chunk.data)
                    chunk.attempt = request.attempt
                    yield chunk
            if caught_up:
                if self._closed or not request.follow:
                    return
                self._changed.clear()
                await self._changed.wait()


class _QueueLogs:
    """The recent logs of one queue, oldest first."""

    def __init__(self) -> None:
        self.logs: OrderedDict[tuple[str, int], AttemptLog] = OrderedDict()
        self.size_bytes = 0


class RecentLogs:
    """The logs of the attempts that finished last. If there are too many, the queue with the most loses its oldest."""

    def __init__(self) -> None:
        self._by_queue: dict[str, _QueueLogs] = {}
        self._count = 0
        self._size_bytes = 0

    def add(self, job_id: str, attempt: int, queue: str, log: AttemptLog) -> None:
        size_bytes = log.size_bytes
        if size_bytes == 0:
            return
        if queue not in self._by_queue:
            self._by_queue[queue] = _QueueLogs()
        own = self._by_queue[queue]
        own.logs[job_id, attempt] = log
        own.size_bytes += size_bytes
        self._count += 1
        self._size_bytes += size_bytes
        while self._size_bytes > _MAX_RECENT_BYTES:
            self._drop_oldest(max(self._by_queue, key=lambda name: self._by_queue[name].size_bytes))
        while self._count > _MAX_RECENT_LOGS:
            self._drop_oldest(max(self._by_queue, key=lambda name: len(self._by_queue[name].logs)))

    def find(self, job_id: str, attempt: int) -> AttemptLog | None:
        key = (job_id, attempt)
        return next((own.logs[key] for own in self._by_queue.values() if key in own.logs), None)

    def _drop_oldest(self, queue: str) -> None:
        own = self._by_queue[queue]
        size_bytes = own.logs.popitem(last=False)[1].size_bytes
        own.size_bytes -= size_bytes
        self._count -= 1
        self._size_bytes -= size_bytes
        if not own.logs:
            del self._by_queue[queue]
