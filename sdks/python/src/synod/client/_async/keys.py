"""The calls for limit keys, which queues and named limits have in common."""

from datetime import timedelta
from typing import Any

from synod import models
from synod.client._async.calls import AsyncCalls
from synod.client._decode import decode
from synod.client._encode import encode
from synod.client._queue_keys import checked_limit_key, decode_key, pause_body
from synod.client._request import Request, path_of

_PAGE_SIZE = 1_000


class AsyncKeyCalls:
    """Implements the methods for limit keys. `owner` is the name of a queue or of a limit, as `collection` says."""

    def __init__(self, calls: AsyncCalls, collection: str) -> None:
        self._calls = calls
        self._collection = collection

    async def list(self, owner: str, search: str | None, *, paused: bool) -> models.QueueKeys:
        query = {"pageSize": _PAGE_SIZE, "search": search or None, "paused": paused or None}
        pages = [await self._page(owner, query)]
        while page_token := pages[-1]["nextPageToken"]:
            pages.append(await self._page(owner, {**query, "pageToken": page_token}))
        first = pages[0]
        return models.QueueKeys(
            busiest=[decode_key(key, first["partial"]) for key in first["busiest"]],
            configured=[decode_key(key, page["partial"]) for page in pages for key in page["configured"]],
            partial=any(page["partial"] for page in pages),
            without_key=decode(models.JobsWithoutKey, first["withoutKey"]) if "withoutKey" in first else None,
        )

    async def get(self, owner: str, limit_key: str) -> models.QueueKey:
        query = {"limitKey": checked_limit_key(limit_key)}
        answer = await self._calls.send_patiently(Request("GET", self._path(owner, "/key"), query=query))
        return decode_key(answer["key"], answer["partial"])

    async def set(self, owner: str, limit_key: str, limits: models.KeyLimits, if_revision: int | None) -> int:
        body = {
            "limitKey": checked_limit_key(limit_key),
            "limits": encode("KeyLimits", limits),
            "ifRevision": if_revision,
        }
        answer = await self._calls.send_patiently(Request("PUT", self._path(owner, "/key"), body))
        return int(answer["revision"])

    async def pause(self, owner: str, limit_key: str, reason: str, for_: timedelta) -> None:
        body = {"limitKey": checked_limit_key(limit_key), **pause_body(reason, for_)}
        await self._calls.send(Request("POST", self._path(owner, "/key:pause"), body))

    async def resume(self, owner: str, limit_key: str) -> None:
        body = {"limitKey": checked_limit_key(limit_key)}
        await self._calls.send(Request("POST", self._path(owner, "/key:resume"), body))

    async def reset(self, owner: str, limit_key: str) -> None:
        query = {"limitKey": checked_limit_key(limit_key)}
        await self._calls.send(Request("DELETE", self._path(owner, "/key"), query=query))

    async def _page(self, owner: str, query: dict[str, Any]) -> Any:
        return await self._calls.send_patiently(Request("GET", self._path(owner, "/keys"), query=query))

    def _path(self, owner: str, suffix: str) -> str:
        return path_of(self._collection, owner, suffix)
