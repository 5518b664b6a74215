"""Notices changes to the application's Python files, for `--reload`.

It polls, because notifications of the file system don't cross the shared folders of containers and virtual machines.
Comparing whole listings also covers new files, and editors that save by renaming.
"""

import asyncio
import logging
import os
import time
from collections.abc import Callable, Iterable
from contextlib import suppress
from importlib.util import cache_from_source

_logger = logging.getLogger("synod.worker")

_INTERVAL_SECONDS = 0.2
# A large tree is scanned less often, so that scanning takes a small share of a processor.
_PAUSE_PER_SCAN_TIME = 5
_MAX_DIRECTORIES = 20_000
_IGNORED_DIRECTORIES = frozenset({"__pycache__", "node_modules", "site-packages", "dist-packages"})

_Listing = dict[str, tuple[int, ...]]
"""For each file's path, values that change when the file is saved."""


class SourceWatcher:
    def __init__(self, roots: Iterable[str]) -> None:
        self._has_warned = False
        self._listings: dict[str, _Listing] = {}
        """The files below each root, as they were when the current children were started."""
        self._new_roots: set[str] = set()
        self.watch(roots)
        self._list_new_roots()

    def watch(self, roots: Iterable[str]) -> None:
        self._new_roots.update(map(os.path.realpath, roots))

    async def run(self, on_change: Callable[[str], None]) -> None:
        """Calls `on_change` with one of the changed files, when two scans in a row have found the same."""
        previous = self._listings
        while True:
            started_at = time.monotonic()
            current = await asyncio.to_thread(self._scan)
            if current == previous and (paths := _changed_files(self._listings, current)):
                self._listings = current
                for path in paths:
                    _remove_bytecode(path)
                on_change(min(paths))
            previous = current
            await asyncio.sleep(max(_INTERVAL_SECONDS, _PAUSE_PER_SCAN_TIME * (time.monotonic() - started_at)))

    def _scan(self) -> dict[str, _Listing]:
        self._list_new_roots()
        return {root: self._list(root) for root in self._listings}

    def _list_new_roots(self) -> None:
        while self._new_roots:
            root = self._new_roots.pop()
            if root not in self._listings:
                self._listings[root] = self._list(root)

    def _list(self, root: str) -> _Listing:
        listing: _Listing = {}
        for count, (directory, subdirectories, files) in enumerate(os.walk(root)):
            if count == _MAX_DIRECTORIES:
                if not self._has_warned:
                    self._has_warned = True
                    _logger.warning("--reload watches only the first %d directories below %s.", count, root)
                break
            is_environment = directory != root and ("pyvenv.cfg" in files or "conda-meta" in subdirectories)
            subdirectories[:] = [] if is_environment else sorted(filter(_may_hold_sources, subdirectories))
            for name in files:
                if name.endswith(".py") and not name.startswith("."):
                    path = os.path.join(directory, name)
                    with suppress(OSError):
                        status = os.stat(path)
                        listing[path] = (status.st_ino, status.st_size, status.st_mtime_ns, status.st_ctime_ns)
        return listing


def _may_hold_sources(directory: str) -> bool:
    return not directory.startswith(".") and directory not in _IGNORED_DIRECTORIES


def _changed_files(before: dict[str, _Listing], after: dict[str, _Listing]) -> set[str]:
    return {path for root in after for path, _ in before[root].items() ^ after[root].items()}


def _remove_bytecode(source_path: str) -> None:
    """Python compares a file's size and its time in whole seconds, so it can miss the second of two quick saves."""
    with suppress(OSError, NotImplementedError):
        os.unlink(cache_from_source(source_path))
