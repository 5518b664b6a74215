"""What the cancellation of a job with `clean_up_timeout` means for one attempt.

The attempt that the cancellation hits only records its running steps as cancelled, and stops. The next attempt replays
the journal, and gets `JobCancelled` from those entries. So the clean-up takes the same path after any crash.
"""

from synod._journal.entries import Store
from synod._retries import is_group
from synod.context import Context, JobCancelled


class CleanUp:
    def __init__(self, store: Store) -> None:
        self._store = store
        self.has_begun = False
        """Whether this attempt cleans up, and its handler has got `JobCancelled`."""
        self.has_cut_off_handler = False
        """Whether the cancellation has hit a durable call of this attempt, which therefore can't succeed."""

    @property
    def is_due(self) -> bool:
        """Whether a new step or wait must raise `JobCancelled` instead of starting."""
        return self._store.cleans_up and not self.has_begun

    def follows(self, context: Context) -> bool:
        """Whether the job was cancelled during this attempt, and cleans up in the next one."""
        return context._cancel_reason == "cancelled" and self._store.has_clean_up and not self._store.cleans_up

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
