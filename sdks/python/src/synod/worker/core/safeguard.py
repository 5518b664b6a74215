"""What the core tells the safeguards. A safeguard has a part in each child, in the supervisor, or in both."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from typing import TYPE_CHECKING, Any, ClassVar, NamedTuple, Protocol

if TYPE_CHECKING:
    from synod._journal.journal import Journal
    from synod.worker.core.attempt import Attempt
    from synod.worker.core.child.process import Call
    from synod.worker.core.messages import Exit
    from synod.worker.generated import wire


class ChildSafeguard:
    """It is created with the child's `Process`, before the user's modules are imported."""

    name: ClassVar[str]

    def process_started(self) -> None:
        """The modules are imported, and their start hooks have run."""

    def attempt_started(self, call: Call) -> None:
        """Runs in the handler's thread and context. Calls of this method and of `attempt_ended` never overlap."""

    def journal_opened(self, journal: Journal) -> None:
        """An attempt replays earlier durable calls, or is about to make its first one."""

    def attempt_ended(self, call: Call) -> None:
        """The handler and its middleware have ended, and the supervisor has not been told yet."""

    def process_stopping(self, request: Exit) -> None:
        """No handler runs any more. The stop hooks run when this returns."""

    def process_stopped(self) -> None:
        """The stop hooks have run, and Python is about to exit."""


def overrides_of(method: str, safeguards: Iterable[ChildSafeguard]) -> list[Callable[[Call], None]]:
    """Leaves out the safeguards that don't define the method, because even empty calls slow short jobs down."""
    return [getattr(it, method) for it in safeguards if getattr(type(it), method) != getattr(ChildSafeguard, method)]


class SupervisorSafeguard:
    """It is created with the `Worker`."""

    name: ClassVar[str]

    def note_received(self, attempt: Attempt, note: Any) -> None:
        """The safeguard's part in a child has called `Process.send_note`."""

    def attempt_ended(self, attempt: Attempt, end: wire.AttemptEnd) -> wire.AttemptEnd | None:
        """Returns the end to report, or None to be asked again in a moment. The worker holds the job meanwhile."""
        return end

    def tick(self) -> None:
        """Called many times a second, until the worker drains."""

    def worker_stopping(self) -> None:
        """The worker has got a stop signal, and the cluster will learn of the drain before any further report."""


class ExtraSlots(NamedTuple):
    """What a worker offers beyond its capacity."""

    size: int
    handlers: list[str]
    """The sorted names of the only handlers for which the worker takes jobs while it has extra slots."""


class Worker(Protocol):
    """What a safeguard may use of the supervisor."""

    capacity: int
    handlers: list[str]
    """The names of the handlers that the worker offers, once they are loaded."""

    def attempts(self) -> Collection[Attempt]: ...

    def offer(self, extra: ExtraSlots | None) -> bool:
        """Starts the processes that the slots need. Returns True if they are ready, and the offer has just changed."""
