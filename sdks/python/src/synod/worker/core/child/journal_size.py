"""Follows how full a job's journal is, to decide which step results go to the value store."""

import threading
from collections.abc import Iterable

from synod._journal import limits
from synod._journal.entries import Entry, StepWrite, StoredError

# What the cluster counts for a received message besides its texts.
_MESSAGE_BYTES = 32


class JournalSize:
    """The size is an estimate, because the half of the journal that stays free leaves room for errors."""

    def __init__(self, entries: Iterable[Entry]) -> None:
        self._sizes = {entry.name: _size_of(entry) for entry in entries}
        self._total_bytes = sum(self._sizes.values())
        self._lock = threading.RLock()

    def count_entry(self, entry: Entry) -> None:
        with self._lock:
            self._set(entry.name, _size_of(entry))

    def count_step(self, write: StepWrite) -> bool:
        """Returns whether the step's result goes to the value store."""
        value_bytes = limits.utf8_size(write.value)
        with self._lock:
            is_stored = limits.is_stored_by_reference(value_bytes, self._total_bytes)
            result_bytes = limits.REFERENCE_BYTES if is_stored else value_bytes
            self._set(write.name, limits.utf8_size(write.name) + result_bytes + _error_size(write.error))
        return is_stored

    def _set(self, name: str, size_bytes: int) -> None:
        self._total_bytes += size_bytes - self._sizes.get(name, 0)
        self._sizes[name] = size_bytes


def _size_of(entry: Entry) -> int:
    size_bytes = sum(map(limits.utf8_size, (entry.name, entry.value, entry.reason))) + _error_size(entry.error)
    if entry.value_ref is not None:
        size_bytes += limits.REFERENCE_BYTES
    for child in entry.children:
        size_bytes += max(limits.REFERENCE_BYTES, len(child.result) + _error_size(child.error))
    for message in entry.messages:
        size_bytes += _MESSAGE_BYTES + limits.utf8_size(message.topic) + limits.utf8_size(message.data)
    return size_bytes


def _error_size(error: StoredError | None) -> int:
    return 0 if error is None else sum(map(limits.utf8_size, error))
