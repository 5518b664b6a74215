"""The client's methods for queues."""

from collections.abc import Sequence
from datetime import timedelta

from typing_extensions import Unpack

from synod import models
from synod.client._async.calls import AsyncCalls
from synod.client._decode import decode
from synod.client._encode import encode, to_milliseconds
from synod.client._request import Request, path_of


class AsyncQueues:
    """Inspects, limits and pauses queues. This is `client.queues`."""

    def __init__(self, calls: AsyncCalls) -> None:
        self._calls = calls

    async def list(self) -> Sequence[models.Queue]:
        """Return the queues that have jobs or settings."""
        queues = await self._calls.whole_list(Request("GET", "/v1/queues"), "queues")
        return [decode(models.Queue, queue) for queue in queues]

    async def get(self, queue: str) -> models.Queue:
        """Return a queue's settings and the numbers of its jobs."""
        return decode(models.Queue, await self._calls.send(Request("GET", path_of("queues", queue))))

    async def set(self, queue: str, *, if_revision: int | None = None, **settings: Unpack[models.QueueSettings]) -> int:
        """Replace all of a queue's settings, as in `set("mail", max_running=4)`, and return its new revision."""
        body = {"settings": encode("QueueSettings", settings), "ifRevision": if_revision}
        answer = await self._calls.send_patiently(Request("PUT", path_of("queues", queue), body))
        return int(answer["revision"])

    async def reset(self, queue: str) -> None:
        """Remove a queue's settings. Its jobs stay."""
        await self._calls.send(Request("DELETE", path_of("queues", queue)))

    async def pause(self, queue: str, *, reason: str = "", for_: timedelta | None = None) -> None:
        """Stop starting the queue's jobs. Running jobs go on, and new ones are still accepted.

        With `for_`, the pause ends by itself. Such a timed pause never ends a manual one, and never shortens another,
        except that a duration of zero ends that one.
        """
        body: dict[str, object] = {"reason": reason}
        if for_ is not None:
            body["forMs"] = to_milliseconds(for_, "for_")
        await self._calls.send(Request("POST", path_of("queues", queue, ":pause"), body))

    async def resume(self, queue: str) -> None:
        """Let a paused queue start jobs again."""
        await self._calls.send(Request("POST", path_of("queues", queue, ":resume"), {}))

    async def redrive(self, queue: str, *, limit: int | None = None) -> models.RedriveResult:
        """Retry up to 1,000 of the queue's dead letters. Call again while the result's `more` is true."""
        request = Request("POST", path_of("queues", queue, ":redrive"), {"limit": limit})
        return decode(models.RedriveResult, await self._calls.send_once(request))
