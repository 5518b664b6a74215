"""The store of a context that belongs to no job."""

import math
from collections.abc import Collection, Mapping, Sequence
from concurrent.futures import Future

from synod._journal.entries import (
    Answer,
    CaughtWrite,
    Entry,
    OpenTry,
    PatchWrite,
    PublishWrite,
    SleepWrite,
    StepWrite,
    Write,
    answered,
)
from synod._journal.stored_results import StoredResults


class LocalStore:
    """Serves a context that a test has built, and a task that is called directly.

    Steps run. Only a test's context skips sleeps, and all other waits are refused.
    """

    entries: Sequence[Entry] = ()
    is_secret = False
    is_in_fork = False
    version = 3
    pending_patches: Collection[str] = ()
    may_have_unrecorded_step = False
    published_position = 0
    has_clean_up = False
    cleans_up = False
    skipped_back_off_ms = math.inf
    stored_results: StoredResults | None = None

    def __init__(self, job_id: str) -> None:
        self.scope = job_id
        self.patches: Mapping[str, bool] = {}

    def refusal(self) -> str | None:
        return None

    def confirm_ownership(self) -> bool:
        return True

    def announce_try(self, name: str, started: OpenTry | None) -> None:
        """Only a worker outlives the process of a try."""

    def write(self, write: Write) -> Future[Answer]:
        if isinstance(write, StepWrite | CaughtWrite | PublishWrite | PatchWrite):
            return answered(Answer("accepted"))
        if isinstance(write, SleepWrite) and not self.scope.startswith("direct-"):
            return answered(Answer("accepted", entry=Entry(write.name, "sleep", "succeeded")))
        advice = "sleeps, messages, signals and calls need a job: submit one, in a test to synod.testing.TestClient"
        return answered(Answer("refused", advice))
