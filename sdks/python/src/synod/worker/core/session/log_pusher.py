"""Uploads the output of attempts to the coordinator whose clients are reading it."""

import asyncio
from contextlib import suppress

from synod.worker.core.output.attempt_log import AttemptLog
from synod.worker.core.session.connector import CallError, Connector, Stream
from synod.worker.core.tasks import race
from synod.worker.generated import wire

# The worker ignores further requests, and the coordinator lets them time out.
_MAX_UPLOADS = 256


class LogPusher:
    def __init__(self, connector: Connector) -> None:
        self._connector = connector
        self._uploads: set[asyncio.Task[None]] = set()

    def push(self, request: wire.TailLogs, log: AttemptLog | None, address: str) -> None:
        """Starts an upload. It is empty if the worker doesn't have the log."""
        if len(self._uploads) < _MAX_UPLOADS:
            upload = asyncio.create_task(self._upload(request, log, address))
            self._uploads.add(upload)
            upload.add_done_callback(self._uploads.discard)

    def cancel_all(self) -> None:
        for upload in self._uploads:
            upload.cancel()

    async def _upload(self, request: wire.TailLogs, log: AttemptLog | None, address: str) -> None:
        # The call fails when its last reader leaves. After any other failure, the coordinator asks again.
        with suppress(CallError):
            async with self._connector.call(address, "PushLogs", wire.PushLogsResponse) as stream:
                await race(stream.read(), _send(stream, request, log))


async def _send(stream: Stream[wire.PushLogsResponse], request: wire.TailLogs, log: AttemptLog | None) -> None:
    await stream.write(wire.PushLogsRequest(tail_id=request.tail_id))
    if log is not None:
        async for chunk in log.read(request):
            await stream.write(wire.PushLogsRequest(chunk=chunk))
    await stream.end()
    # Returning would cancel the call before the coordinator has read everything. Its answer ends this wait.
    await asyncio.Future()
