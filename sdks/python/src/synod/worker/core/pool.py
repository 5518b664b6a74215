"""Keeps the configured number of children alive."""

import asyncio
import logging
from collections.abc import Callable

from synod.worker.core.attempt import Attempt
from synod.worker.core.child_process import ChildProcess
from synod.worker.core.errors import WorkerError
from synod.worker.core.outcome import ProcessExit
from synod.worker.core.tasks import race

_logger = logging.getLogger("synod.worker")

_MAX_FAILED_LOADS = 5
_RELOAD_DELAY_SECONDS = 1


class Pool:
    def __init__(self, on_load_error: Callable[[str], None] | None = None) -> None:
        """With `on_load_error`, a failed import is no reason to stop. It is tried again after `reload`."""
        self._on_load_error = on_load_error
        self._outdated = asyncio.Event()
        """Set, and then replaced, when the code that the current children have imported changes."""
        self.children: list[ChildProcess] = []
        self._tasks: list[asyncio.Task[None]] = []
        self._exits: dict[ChildProcess, asyncio.Task[ProcessExit]] = {}
        self._closing = False
        self.is_held = False
        """Whether attempts must wait, although the children may be ready."""
        self.starts_successors_early = True
        """Whether a retired child's successor starts before that child has exited."""

    @property
    def has_room(self) -> bool:
        return not self.is_held and any(child.has_room for child in self.children)

    @property
    def is_stuck(self) -> bool:
        return bool(self.children) and all(child.is_stuck for child in self.children)

    async def run(self, size: int, spawn: Callable[[], ChildProcess]) -> None:
        """Adds `size` children. Raises `WorkerError` if one can't be started. The others run on until `close`."""
        added = [asyncio.create_task(self._keep_child(spawn)) for _ in range(size)]
        self._tasks += added
        done, _ = await asyncio.wait(added, return_when=asyncio.FIRST_COMPLETED)
        done.pop().result()

    def grow(self, size: int, spawn: Callable[[], ChildProcess]) -> None:
        """Adds children until there are `size`. An added child that can't be started is not tried again."""
        while len(self._tasks) < size:
            self._tasks.append(asyncio.create_task(self._keep_added_child(spawn)))

    def reload(self) -> None:
        self._outdated.set()
        self._outdated = asyncio.Event()
        for child in self.children:
            child.replace("the code has changed", logging.DEBUG)

    def least_loaded(self, attempt: Attempt) -> ChildProcess | None:
        """Returns None if no child can run the attempt now."""
        if self.is_held:
            return None
        best = None
        for child in self.children:
            if child.has_room and child.can_run(attempt):
                if not child.attempts:
                    return child
                if best is None or len(child.attempts) < len(best.attempts):
                    best = child
        return best

    async def close(self, timeout_seconds: float) -> None:
        self._closing = True
        self._outdated.set()
        for child in self.children:
            child.close()
        if self._exits:
            await asyncio.wait(self._exits.values(), timeout=timeout_seconds)
        self.kill()
        await asyncio.gather(*self._tasks, *self._exits.values(), return_exceptions=True)

    def kill(self) -> None:
        for child in self.children:
            child.kill()

    async def _keep_child(self, spawn: Callable[[], ChildProcess]) -> None:
        """Keeps one child that takes attempts, and beside it at most one that is retired.

        Healthy children that only finish their attempts don't count, because those may wait for other jobs.
        """
        retired: list[ChildProcess] = []
        # An import that has worked before may fail for a moment, for example while a database restarts.
        tries_left = 1
        while not self._closing:
            outdated = self._outdated
            try:
                child = spawn()
            except OSError as error:
                raise WorkerError(f"Can't start a process: {error}. Try fewer --processes.") from error
            self.children.append(child)
            exit_task = self._exits[child] = asyncio.create_task(self._await_exit(child))
            await race(asyncio.shield(exit_task), child.retired.wait())
            if not self.starts_successors_early:
                await asyncio.shield(exit_task)
            if self._closing:
                return
            retired = [other for other in (*retired, child) if other in self._exits]
            if child.has_loaded:
                tries_left = _MAX_FAILED_LOADS
                lingering = [other for other in retired if not other.is_finishing]
                if len(lingering) > 1:
                    await self._make_room(lingering)
            elif self._on_load_error:
                if not outdated.is_set():
                    self._on_load_error(_load_error(child, exit_task.result()))
                    await race(outdated.wait(), *(asyncio.shield(self._exits[other]) for other in retired))
            elif retired:
                # The retired child may hold what the import needs, such as a port or a GPU's memory.
                await self._make_room(retired)
            elif tries_left > 1:
                tries_left -= 1
                await asyncio.sleep(_RELOAD_DELAY_SECONDS)
            else:
                raise WorkerError(_load_error(child, exit_task.result()))

    async def _keep_added_child(self, spawn: Callable[[], ChildProcess]) -> None:
        try:
            await self._keep_child(spawn)
        except WorkerError as error:
            _logger.warning("An additional process could not be started. %s", error)

    async def _make_room(self, retired: list[ChildProcess]) -> None:
        """Waits until one of the children is gone. Kills the oldest that runs no handler."""
        exits = [self._exits[child] for child in retired]
        while not any(task.done() for task in exits):
            done, _ = await asyncio.wait(exits, timeout=_RELOAD_DELAY_SECONDS, return_when=asyncio.FIRST_COMPLETED)
            for child in () if done else retired:
                if not child.is_spared and child.end_background_work():
                    break

    async def _await_exit(self, child: ChildProcess) -> ProcessExit:
        process_exit = await child.wait()
        self.children.remove(child)
        del self._exits[child]
        is_expected = self._closing or process_exit.killed_by_watchdog or child.retired.is_set()
        if child.has_loaded and not is_expected:
            _logger.warning("A child process %s. Starting another.", process_exit)
        return process_exit


def _load_error(child: ChildProcess, process_exit: ProcessExit) -> str:
    cause = child.load_error or f"The process that imported them {process_exit}."
    return f"Can't load the handlers.\n{cause}"
