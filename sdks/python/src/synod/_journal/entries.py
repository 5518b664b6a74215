"""What a journal reads from its store, and what it writes there."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from concurrent.futures import Future
from typing import TYPE_CHECKING, Any, Literal, NamedTuple, Protocol

if TYPE_CHECKING:
    from synod._journal.stored_results import StoredResults

Kind = Literal["step", "sleep", "signal", "call", "callAll", "receive", "start", "select", "cancelCall"]

METHODS: dict[str, str] = {
    "step": "step",
    "sleep": "sleep",
    "signal": "wait_for_signal",
    "call": "call",
    "callAll": "call_all",
    "receive": "receive",
    "start": "start",
    "select": "select",
    "cancelCall": "cancel_call",
}
"""The method of `Context` that creates each kind of entry."""


ProblemKind = Literal["unavailable", "notHeld", "valueMissing", "valueDamaged", "valueExpired"]
"""The kinds that start with `value` are also the error types of attempts."""

_MAX_CAUSE_CHARACTERS = 1_000
_LOSSES = {"valueMissing": "is missing", "valueDamaged": "is damaged", "valueExpired": "has expired"}


class ValueRef(NamedTuple):
    """Names a value in the cluster's value store."""

    sha256: str
    size_bytes: int


class ValueProblem(NamedTuple):
    """Why a value was not downloaded or uploaded."""

    kind: ProblemKind
    message: str

    @property
    def is_final(self) -> bool:
        """Whether the value is lost, so that waiting can't help."""
        return self.kind in _LOSSES

    def of_reading(self, subject: str, ref: ValueRef) -> ValueProblem:
        return self._about(f"{subject} (SHA-256 {ref.sha256})", _LOSSES.get(self.kind, "can't be read now"))

    def of_storing(self, subject: str) -> ValueProblem:
        return self._about(subject, "can't be stored now")

    def _about(self, subject: str, predicate: str) -> ValueProblem:
        return self._replace(message=f"{subject} {predicate}: {self.message[:_MAX_CAUSE_CHARACTERS]}")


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
    fingerprint: str = ""
    result_ref: ValueRef | None = None


class StoredMessage(NamedTuple):
    topic: str
    data: str
    """JSON text, or empty."""
    data_ref: ValueRef | None = None


class Winner(NamedTuple):
    """What has ended a `select` or `cancel_call`."""

    kind: str
    """`signal`, `call`, `message` or `timeout`."""
    name: str = ""
    """The name of the signal, or of the call's `start` entry."""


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
    messages: Sequence[StoredMessage] = ()
    tries: int = 0
    """How many tries of a step with `retry` or `timeout` have ended."""
    due_in_ms: int = 0
    """How long after the attempt's start a waiting step is tried again."""
    is_caught: bool = False
    is_cancelled: bool = False
    value_ref: ValueRef | None = None
    winner: Winner | None = None
    call: Entry | None = None
    """If the winner is a call, its `start` entry, which has the outcome. See `with_winning_calls`."""

    @property
    def value_refs(self) -> list[ValueRef]:
        """The stored results and messages that the handler needs from this entry."""
        if self.value_ref is not None:
            return [self.value_ref]
        if self.messages:
            return [it.data_ref for it in self.messages if it.data_ref is not None]
        if self.is_cancelled or self.kind == "start":
            return []
        return [it.result_ref for it in (self.call or self).children if it.result_ref is not None]


def with_winning_calls(entries: Sequence[Entry]) -> list[Entry]:
    """Sets `Entry.call` in a journal's entries, because the handler gets a call's outcome from its select."""
    starts = {entry.name: entry for entry in entries if entry.kind == "start"}
    return [
        entry._replace(call=starts[entry.winner.name]) if entry.winner and entry.winner.kind == "call" else entry
        for entry in entries
    ]


class StepWrite(NamedTuple):
    name: str
    duration_ms: int
    value: str = ""
    error: StoredError | None = None
    is_caught: bool = False
    """Whether the handler has gone on after the error, so that later attempts must get the same error."""
    tries: int = 0
    """For a step with `retry` or `timeout`, the number of the try that has ended."""
    retry_in_ms: int | None = None
    value_ref: ValueRef | None = None
    """A store sets this in place of `value`, once it has uploaded that."""
    open_wait: str = ""
    """The wait that is open beside steps, and whose outcome the handler has not got. See `OpenWait`."""


class OpenTry(NamedTuple):
    """What the supervisor needs to record a running try of a step with `retry` as failed."""

    number: int
    started_at: float
    """When the step started, in seconds of `time.monotonic`."""
    back_off_ms: int | None
    """None for the step's last try."""
    not_retried_errors: tuple[str, ...]

    def delay_ms_after(self, error_type: str) -> int | None:
        return None if error_type in self.not_retried_errors else self.back_off_ms


class SleepWrite(NamedTuple):
    name: str
    duration_ms: int
    open_wait: str = ""


class SignalWrite(NamedTuple):
    name: str
    timeout_ms: int
    """0 means that there is no limit."""
    prompt: str
    open_wait: str = ""


class CallWrite(NamedTuple):
    name: str
    jobs: Sequence[Any]
    """Each is a `HandlerJob` or a `JobSpec`."""
    is_list: bool
    fingerprints: Sequence[str] = ()
    is_start: bool = False
    open_wait: str = ""
    default_limit_key: str | None = None
    """For jobs without a key. The fingerprints leave it out, so a replay matches whatever key was recorded."""


class ReceiveWrite(NamedTuple):
    name: str
    topics: Sequence[str]
    """Empty means all topics."""
    max: int
    timeout_ms: int | None
    open_wait: str = ""


class SelectWrite(NamedTuple):
    name: str
    calls: Sequence[str]
    """The names of `start` entries."""
    topics: Sequence[str]
    """Empty means that the select takes no message."""
    signals: Sequence[str]
    timeout_ms: int | None
    open_wait: str = ""


class CancelCallWrite(NamedTuple):
    name: str
    call: str
    """The name of a `start` entry."""
    open_wait: str = ""


class PublishWrite(NamedTuple):
    value: str
    """JSON text."""
    position: int
    is_joined: bool = False
    """Whether another write follows, so that a store can send both together."""
    name: str = ""


class PatchWrite(NamedTuple):
    name: str
    is_patched: bool


class CaughtWrite(NamedTuple):
    """Records that the handler goes on after the failed entry `name`."""

    name: str
    open_wait: str = ""


class WithdrawnWrite(NamedTuple):
    """Takes back a wait whose outcome the handler will never get, so that its signal or messages are kept."""

    name: str


class CancelledWrite(NamedTuple):
    """Records that the job's cancellation has hit a step or a wait."""

    name: str
    kind: Kind


Write = (
    StepWrite
    | SleepWrite
    | SignalWrite
    | CallWrite
    | ReceiveWrite
    | SelectWrite
    | CancelCallWrite
    | PublishWrite
    | PatchWrite
    | CaughtWrite
    | CancelledWrite
    | WithdrawnWrite
)


class Answer(NamedTuple):
    outcome: Literal["accepted", "interrupted", "stale", "refused", "no_room", "store_unavailable"]
    """Only a test client answers `interrupted`. It has stored the write, and wants the handler to start again."""
    message: str = ""
    entry: Entry | None = None
    """The stored entry of an accepted wait, cancellation or failed try."""
    tries: tuple[int, int] | None = None
    """The job's failures and remaining tries after an accepted write."""
    reason: str = ""
    """The stable code of a refusal, if it has one."""
    call: Entry | None = None
    """If a call has ended the `select` or `cancel_call` in `entry`, that call's `start` entry."""


class Store(Protocol):
    """Keeps the journal of one job, and accepts the writes of one attempt."""

    scope: str
    """The text from which the keys of the steps are derived."""
    entries: Sequence[Entry]
    """What earlier attempts have recorded."""
    is_secret: bool
    """Whether the job's payload is secret, so that no message may quote a value."""
    version: int
    """From 4, the store knows waits that begin beside steps."""
    patches: Mapping[str, bool]
    """The answers that `patched` has given in earlier attempts."""
    pending_patches: Collection[str]
    """The names for which `patched` answered true, if no journal entry has followed that answer."""
    may_have_unrecorded_step: bool
    """Whether an earlier attempt may have run a step after the journal's last entry."""
    published_position: int
    """The position of the value that an earlier attempt has published, or 0."""
    has_clean_up: bool
    """Whether the job has the option `clean_up_timeout`."""
    cleans_up: bool
    """Whether this attempt cleans up after the job's cancellation or failure."""
    skipped_back_off_ms: float
    """A step's back-off up to this length is skipped, so that tests don't wait."""
    stored_results: StoredResults | None
    """None if the entries always contain their results."""

    @property
    def is_in_fork(self) -> bool:
        """Whether the caller runs in a fork of the attempt's process, from which nothing can be written."""

    def refusal(self) -> str | None:
        """Says why the attempt can make no durable call at all, or returns None if it can."""

    def confirm_ownership(self) -> bool:
        """Whether the attempt certainly still owns its job. If in doubt, asks the cluster and returns False for now."""

    def announce_try(self, name: str, started: OpenTry | None) -> None:
        """Called before a try's function, so that the try counts even if its process dies. None withdraws it."""

    def write(self, write: Write) -> Future[Answer]:
        """Any thread may call this, and any thread may complete the future."""


def answered(answer: Answer) -> Future[Answer]:
    """Returns a future that is already complete, for a store that decides at once."""
    future: Future[Answer] = Future()
    future.set_result(answer)
    return future
