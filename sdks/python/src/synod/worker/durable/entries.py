"""What a journal reads from its store, and what it writes there."""

from __future__ import annotations

from collections.abc import Sequence
from concurrent.futures import Future
from typing import Any, Literal, NamedTuple, Protocol

Kind = Literal["step", "sleep", "signal", "call", "callAll"]

METHODS: dict[str, str] = {
    "step": "step",
    "sleep": "sleep",
    "signal": "wait_for_signal",
    "call": "call",
    "callAll": "call_all",
}
"""The method of `Context` that creates each kind of entry."""


class StoredError(NamedTuple):
    type: str
    message: str
    details: str = ""
    """JSON text, from which the exception is restored."""


class Child(NamedTuple):
    """One job of a call."""

    job_id: str
    state: str
    result: bytes = b""
    error: StoredError | None = None


class Entry(NamedTuple):
    name: str
    kind: str
    state: str
    """`waiting`, `succeeded` or `failed`."""
    value: str = ""
    error: StoredError | None = None
    reason: str = ""
    """What the sender of a signal gave as its reason."""
    children: Sequence[Child] = ()


class StepWrite(NamedTuple):
    name: str
    duration_ms: int
    value: str = ""
    error: StoredError | None = None
    is_caught: bool = False
    """Whether the handler has gone on after the error, so that later attempts must get the same error."""


class SleepWrite(NamedTuple):
    name: str
    duration_ms: int


class SignalWrite(NamedTuple):
    name: str
    timeout_ms: int
    """0 means that there is no limit."""
    prompt: str


class CallWrite(NamedTuple):
    name: str
    jobs: Sequence[Any]
    """Each is a `HandlerJob` or a `JobSpec`."""
    is_list: bool


Write = StepWrite | SleepWrite | SignalWrite | CallWrite


class Answer(NamedTuple):
    outcome: Literal["accepted", "interrupted", "stale", "refused", "no_room"]
    """Only a test client answers `interrupted`. It has stored the write, and wants the handler to start again."""
    message: str = ""
    entry: Entry | None = None
    """The stored entry of an accepted wait."""
    tries: tuple[int, int] | None = None
    """The job's failures and remaining tries after an accepted write."""


class Store(Protocol):
    """Keeps the journal of one job, and accepts the writes of one attempt."""

    scope: str
    """The text from which the keys of the steps are derived."""
    entries: Sequence[Entry]
    """What earlier attempts have recorded."""
    is_secret: bool
    """Whether the job's payload is secret, so that no message may quote a value."""

    def refusal(self) -> str | None:
        """Says why the attempt can make no durable call at all, or returns None if it can."""

    def confirm_ownership(self) -> bool:
        """Whether the attempt certainly still owns its job. If in doubt, asks the cluster and returns False for now."""

    def write(self, write: Write) -> Future[Answer]:
        """Any thread may call this, and any thread may complete the future."""


def answered(answer: Answer) -> Future[Answer]:
    """Returns a future that is already complete, for a store that decides at once."""
    future: Future[Answer] = Future()
    future.set_result(answer)
    return future
