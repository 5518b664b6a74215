"""The client's methods for queues."""

from collections.abc import Sequence
from datetime import timedelta

from typing_extensions import Unpack

from synod import models
from synod.client._async.calls import AsyncCalls
from synod.client._async.keys import AsyncKeyCalls
from synod.client._bulk import OMITTED
from synod.client._decode import decode
from synod.client._encode import encode
from synod.client._queue_keys import pause_body
from synod.client._request import Request, path_of


class AsyncQueues:
    """Inspects, limits and pauses queues and their limit keys. This is `client.queues`."""

    def __init__(self, calls: AsyncCalls) -> None:
        self._calls = calls
        self._keys = AsyncKeyCalls(calls, "queues")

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

    async def pause(self, queue: str, *, reason: str = "", for_: timedelta = OMITTED) -> None:
        """Stop starting the queue's jobs. Running jobs go on, and new ones are still accepted.

        With `for_`, the pause ends by itself. Such a timed pause never ends a manual one, and never shortens another,
        except that a duration of zero ends that one.
        """
        await self._calls.send(Request("POST", path_of("queues", queue, ":pause"), pause_body(reason, for_)))

    async def resume(self, queue: str) -> None:
        """Let a paused queue start jobs again."""
        await self._calls.send(Request("POST", path_of("queues", queue, ":resume"), {}))

    async def redrive(self, queue: str, *, limit: int | None = None) -> models.RedriveResult:
        """Retry up to 1,000 of the queue's dead letters. Call again while the result's `more` is true."""
        request = Request("POST", path_of("queues", queue, ":redrive"), {"limit": limit})
        return decode(models.RedriveResult, await self._calls.send_once(request))

    async def keys(self, queue: str, *, search: str | None = None, paused: bool = False) -> models.QueueKeys:
        """Return the queue's busiest limit keys, and all that are paused or have their own limits.

        With `search`, only the keys that contain this text are returned. Case is ignored. With `paused`,
        only the paused keys are returned, in `configured`.
        """
        return await self._keys.list(queue, search, paused=paused)

    async def get_key(self, queue: str, limit_key: str) -> models.QueueKey:
        """Return a limit key's settings and the numbers of its jobs, even if it has neither."""
        return await self._keys.get(queue, limit_key)

    async def set_key(
        self, queue: str, limit_key: str, *, if_revision: int | None = None, **limits: Unpack[models.KeyLimits]
    ) -> int:
        """Replace a key's own limits, as in `set_key("mail", "acme", max_running=10)`, and return its new revision.

        Where a limit is left out, the queue's limit for each key applies. A pause stays. This method, `pause_key`,
        `resume_key` and `reset_key` raise `ConflictError` unless the queue has `max_running_per_key`.
        """
        return await self._keys.set(queue, limit_key, limits, if_revision)

    async def pause_key(self, queue: str, limit_key: str, *, reason: str = "", for_: timedelta = OMITTED) -> None:
        """Stop starting the jobs of one limit key, by the rules of `pause`. The jobs of other keys go on."""
        await self._keys.pause(queue, limit_key, reason, for_)

    async def resume_key(self, queue: str, limit_key: str) -> None:
        """Let a paused limit key start jobs again."""
        await self._keys.resume(queue, limit_key)

    async def reset_key(self, queue: str, limit_key: str) -> None:
        """Remove a limit key's own limits and its pause. Its jobs stay."""
        await self._keys.reset(queue, limit_key)
