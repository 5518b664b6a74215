"""What the cancellation of a job with `clean_up_timeout` means for one attempt.

The attempt that the cancellation hits only records its running steps as cancelled, and stops. The next attempt replays
the journal, and gets `JobCancelled` from those entries. So the clean-up takes the same path after any crash.
"""

from collections.abc import Container
from itertools import count

from synod._journal import limits
from synod._journal.entries import Kind, Store
from synod._retries import is_group
from synod.context import Context, JobCancelled

# How much of a repeated name is kept, so that its number fits too.
_NUMBERED_NAME_CHARACTERS = 56


class CleanUp:
    def __init__(self, store: Store) -> None:
        self._store = store
        self.has_begun = False
        """Whether this attempt cleans up, and its handler has got `JobCancelled`."""
        self.has_cut_off_handler = False
        """Whether the cancellation has hit a durable call of this attempt, which therefore can't succeed."""
        self.skipped_name: str | None = None
        """The misused name of a call that was cancelled, until the handler makes another durable call."""

    @property
    def is_due(self) -> bool:
        """Whether a new step or wait must raise `JobCancelled` instead of starting."""
        return self._store.cleans_up and not self.has_begun

    def follows(self, context: Context) -> bool:
        """Whether the job was cancelled during this attempt, and cleans up in the next one."""
        return context._cancel_reason == "cancelled" and self._store.has_clean_up and not self._store.cleans_up

    def entry_name(self, name: str, kind: Kind, used: Container[str]) -> str:
        """Returns the name under which an attempt that cleans up records a call.

        A misused name may be what has failed the job, and must not fail its clean-up too. So a repeated name gets a
        number, and so does an invalid one of a call that is cancelled.
        """
        if limits.name_problem(name, kind):
            return _numbered("invalid-name", 1, used) if self.is_due else name
        # Nobody would send a signal to another name.
        if name not in used or (kind == "signal" and not self.is_due):
            return name
        return _numbered(name[:_NUMBERED_NAME_CHARACTERS], 2, used)

    def begin(self) -> JobCancelled:
        """Returns the exception for the handler."""
        self.has_begun = self._store.cleans_up
        return JobCancelled("the job was cancelled")

    def is_finished_by(self, error: BaseException | None) -> bool:
        """Whether the handler has cleaned up, and passed `JobCancelled` on. A task group may wrap that exception."""
        if not self.has_begun or error is None:
            return False
        if is_group(error):
            return all(map(self.is_finished_by, getattr(error, "exceptions", ())))
        return isinstance(error, JobCancelled)


def _numbered(name: str, first: int, used: Container[str]) -> str:
    candidates = (f"{name}--{number}" for number in count(first))
    return next(candidate for candidate in candidates if candidate not in used)
