"""A worker leaves a cluster that is too old for its handlers."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from unittest.mock import Mock

import pytest

from synod.worker.core.errors import WorkerError
from synod.worker.core.session.connector import CallError
from synod.worker.core.session.outbox import Outbox
from synod.worker.core.session.session import Session
from synod.worker.generated import wire


class OldCoordinator:
    """Stands for a connector and its stream. It assigns a job with the journal of version 0.7."""

    def __init__(self) -> None:
        self.requests: list[str | None] = []
        self._has_ended = asyncio.Event()
        self._responses = [
            wire.SessionResponse(welcome=wire.Welcome()),
            wire.SessionResponse(assignments=wire.Assignments(assignments=[wire.Assignment(journal_version=2)])),
        ]

    @asynccontextmanager
    async def call(self, *_: object) -> AsyncIterator["OldCoordinator"]:
        yield self

    async def read(self) -> wire.SessionResponse:
        if self._responses:
            return self._responses.pop(0)
        await self._has_ended.wait()
        raise CallError("the coordinator ended the call")

    async def write(self, request: wire.SessionRequest) -> None:
        self.requests.append(request.WhichOneof("message"))

    async def end(self) -> None:
        self._has_ended.set()


def test_a_worker_that_gets_a_job_from_an_old_cluster_says_goodbye_and_stops_without_running_it() -> None:
    coordinator = OldCoordinator()
    owner = Mock(hello=wire.Hello)
    session = Session(Mock(call=coordinator.call, addresses=["c1"]), Outbox(), owner)
    with pytest.raises(WorkerError, match="upgrade"):
        asyncio.run(session.run())
    assert coordinator.requests == ["hello", "goodbye"]
    owner.received.assert_not_called()
