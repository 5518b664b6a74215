"""Notices stored entries that a replay has not used, which shows that the handler has taken another path."""

import threading
from collections.abc import Sequence

from synod._journal import stored_errors
from synod._journal.entries import Entry
from synod._journal.runtimes import current_task

_MAX_LISTED_NAMES = 5


class ReplayCoverage:
    def __init__(self, entries: Sequence[Entry]) -> None:
        self._unused = {entry.name: index for index, entry in enumerate(entries) if not _was_cut_off(entry)}
        self._branches: set[object] = set()
        self._last_failure = -1

    def use(self, entry: Entry) -> None:
        index = self._unused.pop(entry.name, -1)
        self._branches.add(current_task() or threading.current_thread())
        if entry.state == "failed":
            self._last_failure = max(self._last_failure, index)

    def take_warning(self) -> str | None:
        """Describes the unused entries, only once."""
        # A replayed failure comes at once, and so may cut off a parallel branch sooner than it did the first time.
        cut_off = self._last_failure if len(self._branches) > 1 else -1
        names = [name for name, index in self._unused.items() if index > cut_off]
        self._unused.clear()
        if not names:
            return None
        return (
            f"this attempt has left entries of its journal unused: {_listed(names)}. Either a step was removed or "
            "renamed, or a race had another winner in the replay, so that both branches have run. "
            "To limit a step's time, use its option timeout"
        )


def _listed(names: Sequence[str]) -> str:
    others = f" and {len(names) - _MAX_LISTED_NAMES} more" if len(names) > _MAX_LISTED_NAMES else ""
    return ", ".join(map(repr, names[:_MAX_LISTED_NAMES])) + others


def _was_cut_off(entry: Entry) -> bool:
    if entry.error is None:
        return False
    return entry.is_cancelled or entry.state == "waiting" or stored_errors.cancelled_after_ms(entry.error) is not None
