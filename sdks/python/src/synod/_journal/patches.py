"""What an attempt knows of its job's patches. The journal's lock guards it."""

from concurrent.futures import Future

from synod._journal.entries import Answer, Store


class Patches:
    def __init__(self, store: Store) -> None:
        self.may_have_unrecorded_step = store.may_have_unrecorded_step
        """Whether an earlier attempt may have run a step that comes after all that the journal shows."""
        self.answers: dict[str, tuple[bool, Future[Answer] | None]] = {}
        """The new answers of this attempt, each with the write that its caller waits for."""
        self.unstored: list[str] = []
        """The patches that are true, and that must be stored before the handler starts anything."""
        self.unasked = {name for name, is_patched in store.patches.items() if is_patched}
        """The patches that earlier attempts have taken, and that this attempt's handler has not asked for."""
        self._pending = store.pending_patches

    def is_off_path(self, *, has_entries_ahead: bool) -> bool:
        """Whether `patched` was true before, and this attempt has neither made that call nor replayed what followed."""
        return bool(self.unasked) and (has_entries_ahead or not self.unasked.isdisjoint(self._pending))

    def describe_path(self) -> str:
        names = ", ".join(map(repr, sorted(self.unasked)))
        return (
            f"the job has taken the patch {names}, but its worker's code has not asked for that. "
            "Deploy code that calls patched() with that name before any new step"
        )
