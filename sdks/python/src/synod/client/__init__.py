"""Clients for Synod's HTTP API.

The clients are written once, for asyncio, in `_async`. `npm run codegen` derives the blocking code in `_sync` from
it. Only the connection pools, `_async_io` and `_sync_io`, are written for each.
"""

from synod.client._async.client import AsyncClient
from synod.client._async.stream import AsyncStream
from synod.client._group import Group, group
from synod.client._job_id import JobId
from synod.client._progress import Progress
from synod.client._sync.client import Client
from synod.client._sync.stream import Stream
from synod.client._workflow import Workflow, wait_for_run, wait_for_signal

__all__ = [
    "AsyncClient",
    "AsyncStream",
    "Client",
    "Group",
    "JobId",
    "Progress",
    "Stream",
    "Workflow",
    "group",
    "wait_for_run",
    "wait_for_signal",
]
