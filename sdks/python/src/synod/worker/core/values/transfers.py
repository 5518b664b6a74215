"""Runs the uploads and downloads of all attempts, and decides how long they keep trying."""

import asyncio
import logging
from collections.abc import Callable, Coroutine
from dataclasses import dataclass
from random import Random
from typing import Any

from synod._journal.entries import ValueProblem, ValueRef
from synod.worker.core.attempt import Attempt
from synod.worker.core.values.value import Value
from synod.worker.core.values.value_cache import ValueCache
from synod.worker.core.values.value_service import ValueService

_logger = logging.getLogger("synod.worker")

_RETRY_SECONDS = 1

OnTransferred = Callable[[Value | ValueProblem], None]


@dataclass(eq=False)
class _Transfer:
    attempt: Attempt
    gets_grace: bool
    """Whether the transfer may go on for the job's grace after a request to stop. A first upload may save work."""


class Transfers:
    """Each transfer calls its `on_done` once, and later. The timeout of its attempt doesn't run meanwhile."""

    def __init__(self, service: ValueService) -> None:
        self._service = service
        self._cache = ValueCache(Random())
        self._tasks: dict[_Transfer, asyncio.Task[Value | ValueProblem]] = {}

    def download(self, attempt: Attempt, ref: ValueRef, on_done: OnTransferred) -> None:
        reading = self._cache.read(ref.sha256, lambda: self._service.download(attempt.ref(), ref))
        self._start(_Transfer(attempt, gets_grace=False), reading, on_done)

    def upload(self, attempt: Attempt, value: Value, on_done: OnTransferred, *, keeps_trying: bool) -> None:
        """A result keeps trying while the store is unavailable or full, because giving up would repeat its work."""
        transfer = _Transfer(attempt, gets_grace=True)
        self._start(transfer, self._upload(transfer, value, keeps_trying), on_done)

    def enforce_stops(self, now: float) -> None:
        for transfer, task in self._tasks.items():
            attempt = transfer.attempt
            if attempt.stop_cause is not None and (not transfer.gets_grace or now >= attempt.kill_at):
                task.cancel()

    def cancel(self, attempt: Attempt) -> None:
        if attempt.transfers:
            for transfer, task in self._tasks.items():
                if transfer.attempt is attempt:
                    task.cancel()

    async def close(self) -> None:
        for task in self._tasks.values():
            task.cancel()
        await asyncio.gather(*self._tasks.values(), return_exceptions=True)
        await self._service.close()

    def _start(
        self, transfer: _Transfer, work: Coroutine[Any, Any, Value | ValueProblem], on_done: OnTransferred
    ) -> None:
        def finish(task: asyncio.Task[Value | ValueProblem]) -> None:
            del self._tasks[transfer]
            transfer.attempt.transfer_ended()
            if task.cancelled():
                on_done(ValueProblem("unavailable", "the transfer was stopped"))
            elif (error := task.exception()) is not None:
                _logger.error("A transfer of %s has failed.", transfer.attempt, exc_info=error)
                on_done(ValueProblem("unavailable", repr(error)))
            else:
                on_done(task.result())

        transfer.attempt.transfer_started()
        self._tasks[transfer] = asyncio.create_task(work)
        self._tasks[transfer].add_done_callback(finish)

    async def _upload(self, transfer: _Transfer, value: Value, keeps_trying: bool) -> Value | ValueProblem:
        attempt = transfer.attempt
        while (problem := await self._service.upload(attempt.ref(), value)) is not None:
            if not keeps_trying or problem.kind == "notHeld":
                return problem
            transfer.gets_grace = False
            _report_wait(attempt, problem)
            await asyncio.sleep(_RETRY_SECONDS)
        return value


def _report_wait(attempt: Attempt, problem: ValueProblem) -> None:
    if not attempt.has_waited_for_store:
        attempt.has_waited_for_store = True
        line = f"The attempt waits for the value store, and keeps trying to store its result: {problem.message}\n"
        attempt.open_log().append(line.encode(), is_stderr=True)
        _logger.warning("Job %s waits for the value store: %s", attempt.assignment.job_id, problem.message)
