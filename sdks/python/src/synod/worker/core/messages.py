"""The messages between the supervisor and a child.

They hold only built-in values, and travel in the `marshal` format. Unlike pickle, that format can't make the supervisor
import the user's modules.
"""

import marshal
import struct
from typing import Any, NamedTuple, get_args

from synod.context import CancelReason


class Load(NamedTuple):
    """The supervisor's first message. The child answers with `Ready`, or with `LoadFailed` before it exits."""

    modules: list[str]
    processes: int
    has_default_processes: bool
    concurrency: int
    log_level: str
    addresses: list[str]
    """The coordinators to which the supervisor connects."""
    connection: dict[str, Any]
    """The arguments of the default client."""
    reload: bool
    preload: bool
    disabled_safeguards: list[str]
    inherit_limit_key: bool | None
    celery: str | None
    celery_command: str | None
    hostname: str | None
    queues: list[str]
    worker_file_fd: int
    """An anonymous file that all children of the worker inherit."""
    secrets_fd: int
    """Another such file, through which the children share their sessions of single sign-on."""


class Sources(NamedTuple):
    """With `--reload`, precedes `Ready` or `LoadFailed`."""

    roots: list[str]
    """The directories that hold the application's code."""


class Needs(NamedTuple):
    """What an application asks of the supervisor. Only Celery's differ from the defaults (ADR 0094)."""

    may_prefetch: bool = True
    watched_queue: str | None = None
    """The queue in which the handlers would look up their jobs' unique keys."""
    journaled_handlers: frozenset[str] = frozenset()
    """The handlers that do all their work in steps with `retry`, so that a crash elsewhere only loses the attempt."""
    start_prefix: str | None = None
    """With a try's number, the name of the step that records the try's start. Its result is the attempt's number."""
    direct_start_handlers: frozenset[str] = frozenset()
    """The handlers whose first start the supervisor may record when it hands the attempt to a child."""
    message_label: str = ""
    """The label of the jobs that Celery has sent. The supervisor records no other job's start."""


class Ready(NamedTuple):
    queue_by_handler: dict[str, str]
    async_handlers: set[str]
    pid: int
    observed_outcomes: set[str]
    """The outcomes of attempts for which the application has listeners."""
    handlers_with_retry_for: frozenset[str]
    labels: dict[str, str]
    """The labels that the application adds to the worker's."""
    max_jobs: int | None = None
    max_memory_bytes: int | None = None
    """The application's own limits for a process. The worker's flags take precedence."""
    stop_signal: int | None = None
    """The signal that stops a handler, if the handlers don't watch their contexts."""
    soft_shutdown_seconds: float = 0
    needs: tuple[Any, ...] = ()
    """The fields of `Needs`."""
    processes: int = 0
    """The size of Celery's pool."""


class Connected(NamedTuple):
    """Tells Celery's main process that the cluster has accepted the worker. No task runs until `Started` answers it."""


class Started(NamedTuple):
    """The receivers of Celery's `worker_ready` have returned."""


class Signalled(NamedTuple):
    """The supervisor and Celery's main process tell each other of the signals that they get."""

    number: int
    how: str | None = None
    """The kind of shutdown that the supervisor has started, if any: Warm or Cold."""
    has_reached_main: bool = False


class StopWorker(NamedTuple):
    """The application's code in Celery's main process has failed, or has asked for a shutdown."""

    is_cold: bool
    error: str | None


class LoadFailed(NamedTuple):
    traceback: str


class Run(NamedTuple):
    key: int
    """Identifies the attempt in later messages. The attempts of each child are numbered from 1."""
    handler: str
    payload: bytes
    secret_payload: bool
    spec: bytes
    context: dict[str, Any]
    """The arguments of `Context`, with the webhook as a dict."""
    tries: tuple[Any, ...]
    """The fields of `JobTries`."""
    timeout_grace_seconds: float | None
    """How long the handler may run on after its timeout. None if the job has no timeout."""
    nominal_lease_seconds: float
    """After this long without contact, the cluster may have given the job to another worker, in any mode."""
    journal_scope: str = ""
    journal: tuple[bytes, ...] = ()
    """Each item is an encoded `JournalEntry`."""
    journal_version: int = 0
    assigned_at_ms: int = 0
    has_clean_up: bool = False
    cleans_up: bool = False
    inline_result_max_bytes: int = 0
    """A larger result goes to the value store. 0 if the cluster has none."""
    payload_ref: tuple[str, int] | None = None
    """The hash and the size of a payload that is in the value store."""
    stored_results: tuple[tuple[str, int | None, tuple[str, int]], ...] = ()
    """For each stored result of an earlier step: the step, the index of its item, and the hash and the size."""
    key_is_free: bool = False
    """Whether a current session has shown that no job of the watched queue has this job's unique key."""
    was_only_deferred: bool = False
    """Whether the cluster has said that the job's earlier attempts were all given back or snoozed."""
    is_start_written: bool = False
    """Whether the supervisor is recording the start of a Celery task. `StartAnswered` then follows."""
    patches: tuple[tuple[str, bool], ...] = ()
    """The stored answers of `patched`."""
    published_position: int = 0
    pending_patches: tuple[str, ...] = ()
    may_have_unrecorded_step: bool = False


class Chunk(NamedTuple):
    """The next bytes of a large value, in either direction. A later message names the value by its number."""

    number: int
    data: bytes


class Download(NamedTuple):
    """Asks for a stored value. Its chunks and `Transferred` use the same socket as `Stop`."""

    key: int
    number: int
    sha256: str
    size_bytes: int


class Upload(NamedTuple):
    """Asks the supervisor to store the value whose chunks it has got. `Transferred` answers it."""

    key: int
    number: int
    sha256: str
    keeps_trying: bool
    """Whether the upload waits for a store that is unavailable or full."""
    value_sizes: tuple[int, ...] = ()
    """If the chunks hold a batch of small values, the size of each."""


class Transferred(NamedTuple):
    number: int
    problem: tuple[Any, ...] | None = None
    """The fields of a `ValueProblem`."""


class JournalWrite(NamedTuple):
    key: int
    number: int
    """Identifies the write among those of its child process."""
    write: bytes
    """An encoded `JournalWrite` of the cluster's protocol."""


class TryAnnounced(NamedTuple):
    """The try is open until the next `JournalWrite` for its step."""

    key: int
    name: str
    fields: tuple[Any, ...] | None
    """The fields of `OpenTry`, or None to close the try without a write."""


class JournalAnswer(NamedTuple):
    """The cluster's answer to a `JournalWrite`. It uses the same socket as `Stop`."""

    number: int
    answer: bytes
    """An encoded `JournalAnswer` of the cluster's protocol."""


class StartAnswered(NamedTuple):
    """The cluster's answer to the supervisor's record of a start. It uses the same socket as `Stop`."""

    key: int
    is_recorded: bool


class Stop(NamedTuple):
    """Travels on a socket of its own, because the thread that reads `Run` may be running a handler."""

    key: int
    reason: CancelReason


class Notify(NamedTuple):
    """An event for the application's listeners. It travels with `Stop`, and `Notified` answers it."""

    fields: dict[str, Any]
    """The arguments of `AttemptEvent`, with `duration_ms` for the duration."""
    stored_fields: tuple[str, ...] = ()
    """The fields whose texts have come as chunks. The first has the number -1, and the second -2."""


class Notified(NamedTuple):
    """The listeners of the oldest unanswered `Notify` have returned."""


STOP_HOOKS_KEY = 0
LISTENERS_KEY = -1


class Output(NamedTuple):
    """Output with a known source. An attempt that has its process to itself writes to stdout and stderr instead."""

    key: int
    """An attempt's key, `STOP_HOOKS_KEY` or `LISTENERS_KEY`."""
    data: bytes
    is_stderr: bool


class Finished(NamedTuple):
    key: int
    result: bytes | None = None
    error_type: str | None = None
    error_message: str = ""
    snooze_ms: int | None = None
    saw_stop: bool = False
    has_leftovers: bool = False
    """The attempt did not succeed, and some of its work still runs. `Cleared` follows when that work is gone."""
    may_have_background_work: bool = False
    """The attempt succeeded after starting threads, tasks or programs, which the child leaves alone."""
    loss: str | None = None
    """Why the error is not the attempt's own, so that the attempt is lost."""
    retry_advice: bytes | None = None
    """An encoded `RetryAdvice`, if the handler wants its failure to be retried, or to be final."""
    suspended_on: str | None = None
    """The name of the wait for which the job is suspended. `snooze_ms` is set too."""
    restart_payload: bytes | None = None
    """The payload with which the job restarts. `snooze_ms` is set too."""
    has_cleaned_up: bool = False
    """The handler of a cancelled job has finished cleaning up, which the cluster expects as a success."""
    waits_for_value_store: str | None = None
    """Why the attempt couldn't start or go on without the value store. `snooze_ms` is set too."""
    large_value: tuple[int, str] | None = None
    """The number and the hash of a result or restart payload that has come as chunks. Its own field is empty."""
    progress_value: str | None = None
    """Takes the place of the last value in the attempt's log."""
    held_by_patch: str | None = None
    """Why the handler's code must not continue the job. `snooze_ms` is set too."""
    is_error_expected: bool = False
    """The error is one of the handler's normal answers."""


class Cleared(NamedTuple):
    key: int


class SecretWork(NamedTuple):
    """Names all ended attempts with a secret payload whose threads, tasks or programs still run, and so may print."""

    keys: list[int]


class Retire(NamedTuple):
    """The child is not fit for further attempts."""

    key: int | None
    """The attempt that has caused this, unless it has been reported."""
    reason: str
    """What that attempt has done, such as "left programs running"."""
    has_background_work: bool = True
    """False if it is certain that no work of a successful attempt still runs."""
    is_certain: bool = True
    """False if the leftovers may belong to other attempts."""
    is_routine: bool = False
    """Whether the process is replaced like one that has reached a limit: without a warning, and without hurry."""


class Note(NamedTuple):
    """From a safeguard's part in the child to its part in the supervisor."""

    safeguard: str
    key: int
    content: Any


class Exit(NamedTuple):
    """Asks a child without running handlers to exit normally, so that its `atexit` functions run."""

    is_replaced: bool = False
    """False if the whole worker stops."""
    is_routine: bool = False
    """Whether the child is healthy, and no report waits for its exit."""


Message = (
    Load
    | Sources
    | Ready
    | Connected
    | Started
    | Signalled
    | StopWorker
    | LoadFailed
    | Run
    | Stop
    | Output
    | Finished
    | Cleared
    | SecretWork
    | Retire
    | Note
    | Exit
    | Notify
    | Notified
    | JournalWrite
    | TryAnnounced
    | JournalAnswer
    | StartAnswered
    | Chunk
    | Download
    | Upload
    | Transferred
)

_TYPES = get_args(Message)
_HEADER = struct.Struct("<BI")
READ_BYTES = 64 * 1024
CHUNK_BYTES = 256 * 1024


def encode(message: Message) -> bytes:
    body = marshal.dumps(tuple(message))
    return _HEADER.pack(_TYPES.index(type(message)), len(body)) + body


def take_message(buffer: bytearray) -> Message | None:
    """Removes the first message from the buffer. Returns None if that message is not complete yet."""
    if len(buffer) < _HEADER.size:
        return None
    type_index, length = _HEADER.unpack_from(buffer)
    end = _HEADER.size + length
    if len(buffer) < end:
        return None
    message: Message = _TYPES[type_index]._make(marshal.loads(buffer[_HEADER.size : end]))
    del buffer[:end]
    return message
