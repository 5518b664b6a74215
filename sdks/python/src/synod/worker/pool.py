"""Keeps the configured number of children alive."""

import asyncio
import logging
from collections.abc import Callable

from synod.worker.child_process import ChildProcess
from synod.worker.errors import WorkerError

_logger = logging.getLogger("synod.worker")

_MAX_FAILED_LOADS = 5
_RELOAD_DELAY_SECONDS = 1
_EXIT_TIMEOUT_SECONDS = 5


class Pool:
    def __init__(self) -> None:
        self.children: list[ChildProcess] = []
        self._tasks: list[asyncio.Task[None]] = []
        self._closing = False

    async def run(self, size: int, spawn: Callable[[], ChildProcess]) -> None:
        """Raises `WorkerError` if a child can't be started. The other children run on until `close`."""
        self._tasks = [asyncio.create_task(self._keep_child(spawn)) for _ in range(size)]
        done, _ = await asyncio.wait(self._tasks, return_when=asyncio.FIRST_COMPLETED)
        done.pop().result()

    def least_loaded(self) -> ChildProcess | None:
        """Returns None if no child has room."""
        best = None
        for child in self.children:
            if child.has_room:
                if not child.attempts:
                    return child
                if best is None or len(child.attempts) < len(best.attempts):
                    best = child
        return best

    async def close(self) -> None:
        self._closing = True
        for child in self.children:
            child.close()
        if self._tasks:
            await asyncio.wait(self._tasks, timeout=_EXIT_TIMEOUT_SECONDS)
        for child in self.children:
            child.kill()
        await asyncio.gather(*self._tasks, return_exceptions=True)

    async def _keep_child(self, spawn: Callable[[], ChildProcess]) -> None:
        # An import that has worked before may fail for a moment, for example while a database restarts.
        tries_left = 1
        while not self._closing:
            try:
                child = spawn()
            except OSError as error:
                raise WorkerError(f"Can't start a process: {error}. Try fewer --processes.") from error
            self.children.append(child)
            process_exit = await child.wait()
            self.children.remove(child)
            if self._closing:
                return
            if child.has_loaded:
                tries_left = _MAX_FAILED_LOADS
                if not process_exit.killed_by_watchdog:
                    _logger.warning("A child process %s. Starting another.", process_exit)
                continue
            tries_left -= 1
            if tries_left == 0:
                cause = child.load_error or f"The process that imported them {process_exit}."
                raise WorkerError(f"Can't load the handlers.\n{cause}")
            await asyncio.sleep(_RELOAD_DELAY_SECONDS)
