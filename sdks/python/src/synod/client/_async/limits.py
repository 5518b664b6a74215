"""The client's methods for named limits."""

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


class AsyncLimits:
    """Manages named limits, which count the jobs of several queues together. This is `client.limits`.

    Except for `list` and `set`, the methods raise `NotFoundError` if there is no such limit.
    """

    def __init__(self, calls: AsyncCalls) -> None:
        self._calls = calls
        self._keys = AsyncKeyCalls(calls, "limits")

    async def list(self) -> Sequence[models.Limit]:
        """Return the named limits whose queues this client's token covers, sorted by name."""
        answer = await self._calls.send(Request("GET", "/v1/limits"))
        return [decode(models.Limit, limit) for limit in answer["limits"]]

    async def get(self, name: str) -> models.Limit:
        """Return a limit's settings and the numbers of jobs in its queues."""
        return decode(models.Limit, await self._calls.send(Request("GET", path_of("limits", name))))

    async def set(self, name: str, *, if_revision: int | None = None, **settings: Unpack[models.LimitSettings]) -> int:
        """Create a limit or replace all of its settings, and return its new revision. A pause stays.

        An example is `set("customer", queues=["mail", "webhooks"], max_running_per_key=2)`.
        """
        body = {"settings": encode("LimitSettings", settings), "ifRevision": if_revision}
        answer = await self._calls.send_patiently(Request("PUT", path_of("limits", name), body))
        return int(answer["revision"])

    async def reset(self, name: str, *, if_revision: int | None = None) -> int:
        """Remove a limit's concurrency limits, its rates and its pause, and return its new revision.

        It keeps its queues and the settings of its keys.
        """
        request = Request("POST", path_of("limits", name, ":reset"), {"ifRevision": if_revision})
        answer = await self._calls.send_patiently(request)
        return int(answer["revision"])

    async def delete(self, name: str, *, if_revision: int | None = None, force: bool = False) -> None:
        """Delete a limit. Its queues and their jobs stay.

        Raises:
            ConflictError: One of its keys has its own limits or is paused, and `force` is false.
        """
        query = {"ifRevision": if_revision, "force": force}
        await self._calls.send_patiently(Request("DELETE", path_of("limits", name), query=query))

    async def pause(self, name: str, *, reason: str = "", for_: timedelta = OMITTED) -> None:
        """Stop starting the jobs of all the limit's queues, by the rules of `queues.pause`."""
        await self._calls.send(Request("POST", path_of("limits", name, ":pause"), pause_body(reason, for_)))

    async def resume(self, name: str) -> None:
        """Let a paused limit start jobs again. Its paused keys stay paused."""
        await self._calls.send(Request("POST", path_of("limits", name, ":resume"), {}))

    async def keys(self, name: str, *, search: str | None = None, paused: bool = False) -> models.QueueKeys:
        """Return the busiest limit keys of the limit's queues, and all that are paused or have their own limits.

        With `search`, only the keys that contain this text are returned. Case is ignored. With `paused`,
        only the paused keys are returned, in `configured`.
        """
        return await self._keys.list(name, search, paused=paused)

    async def get_key(self, name: str, limit_key: str) -> models.QueueKey:
        """Return a limit key's settings and the numbers of its jobs, even if it has neither."""
        return await self._keys.get(name, limit_key)

    async def set_key(
        self, name: str, limit_key: str, *, if_revision: int | None = None, **limits: Unpack[models.KeyLimits]
    ) -> int:
        """Replace a key's own limits, as in `set_key("customer", "acme", max_running=10)`, and return its new revision.

        They count the key's jobs in all the limit's queues together. Where a limit is left out, the limit for each key
        applies. A pause stays.
        """
        return await self._keys.set(name, limit_key, limits, if_revision)

    async def pause_key(self, name: str, limit_key: str, *, reason: str = "", for_: timedelta = OMITTED) -> None:
        """Stop starting the jobs of one limit key in all the limit's queues. The jobs of other keys go on."""
        await self._keys.pause(name, limit_key, reason, for_)

    async def resume_key(self, name: str, limit_key: str) -> None:
        """Let a paused limit key start jobs again."""
        await self._keys.resume(name, limit_key)

    async def reset_key(self, name: str, limit_key: str) -> None:
        """Remove a limit key's own limits and its pause. Its jobs stay."""
        await self._keys.reset(name, limit_key)
