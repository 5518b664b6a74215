"""What a handler knows about the attempt that it runs."""

from __future__ import annotations

import contextlib
import datetime
import logging
import math
import re
import sys
import threading
from collections.abc import Awaitable, Callable, Coroutine, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property, partial
from typing import TYPE_CHECKING, Any, ClassVar, Literal, NoReturn, TypeVar, cast, overload

from synod._masked_results import split_masked, with_masked
from synod._progress_values import MAX_VALUE_BYTES, VALUE_MARKER
from synod._retries import JobTries, Retry, RetryRefused, RetryRules
from synod._secret_mask import SecretMask
from synod._try_signal import TrySignal, current_try
from synod.durable.message import Message
from synod.durable.selection import (
    CancelledCall,
    Selected,
    SelectedMessage,
    SelectedSignal,
    SelectedTimeout,
    StartedCall,
)
from synod.serialization import encode_json, parse_result

if TYPE_CHECKING:
    from synod._journal.journal import Journal
    from synod._journal.running_steps import RunningStep
    from synod.handlers import HandlerDefinition, HandlerJob
    from synod.models import JobSpec, RetryPolicy

Result = TypeVar("Result")

GROUP_MEMBER_PREFIX = "member-"
"""In a group, a member's step is named by this prefix and its index."""

CancelReason = Literal["cancelled", "timed_out", "lease_lapsed", "outdated", "stopped"]
"""Why an attempt is asked to stop before its handler has returned."""

_MAX_DELAY = datetime.timedelta(days=366)
_OPERATIONS_WITHOUT_WAIT = ("step", "start", "patched")


class Cancelled(BaseException):
    """Ends a handler that was asked to stop. Like `asyncio.CancelledError`, it passes through `except Exception`."""


class JobCancelled(Cancelled):
    """Raised by the current step or wait of a job with `clean_up_timeout`. Further steps may then run.

    The job was cancelled, or has failed in a way that its handler couldn't catch, such as a timeout.
    """


class Snoozed(BaseException):
    """Raised by `Context.snooze` to leave the handler. It passes through `except Exception`."""

    def __init__(self, delay: datetime.timedelta) -> None:
        super().__init__(delay)
        self.delay = delay


class Suspended(Snoozed):
    """Raised by a durable wait to leave the handler. The job runs again when the wait `name` is over."""

    def __init__(self, name: str) -> None:
        super().__init__(datetime.timedelta(0))
        self.args = (name,)
        self.name = name


class Restarted(Snoozed):
    """Raised by `Context.restart` to leave the handler. `payload_text` is the JSON with which the job runs again."""

    def __init__(self, payload_text: str = "") -> None:
        super().__init__(datetime.timedelta(0))
        # The payload may be secret, so it stays out of tracebacks.
        self.args = ()
        self.payload_text = payload_text


@dataclass(frozen=True, kw_only=True)
class WebhookDelivery:
    """The request that started a run through its schedule's webhook."""

    body: bytes
    delivery_id: str = ""
    event: str = ""
    content_type: str = ""


@dataclass(kw_only=True, eq=False)
class Context:
    """A handler's second argument. Its methods may be called from any thread."""

    job_id: str
    handler: str = ""
    """The name of the handler or task."""
    attempt: int = 1
    """The attempt's number, starting at 1. Lost and snoozed attempts count too, so it is not the number of tries."""
    failures: int = 0
    """How many earlier attempts failed or timed out. A manual retry resets it."""
    is_last_try: bool = False
    """Whether a failure of this attempt fails the job, which has no retry left."""
    fencing_token: int = 1
    """Increases with each assignment. Systems that the handler writes to can use it to reject older attempts."""
    params: Mapping[str, str | int | float | bool] = field(default_factory=dict)
    """The job's parameters by name, in their declared types."""
    param_texts: Mapping[str, str] = field(default_factory=dict)
    """The same parameters as `params`, each exactly the text that was given."""
    result_texts: Mapping[str, str] = field(default_factory=dict)
    """The same results as `results`, unparsed."""
    parent_id: str | None = None
    """The id of the workflow, if the job belongs to one. For a task of an array job, the id of that job."""
    outermost_id: str | None = None
    """The id of the outermost workflow, if `parent_id` is a nested one."""
    array_index: int | None = None
    """The zero-based index, if the job is one task of an array job, a `for_each` step or a broadcast."""
    array_size: int | None = None
    item: str | None = None
    """The list item of a `for_each` step's task. A string is passed unchanged, and any other item as JSON."""
    date: str | None = None
    """The day that a scheduled job runs for, such as `2026-12-20`."""
    schedule_id: str | None = None
    """The schedule that the run belongs to. None for other jobs."""
    nominal: datetime.datetime | None = None
    """The scheduled time that the run is for, in UTC. Set together with `schedule_id`."""
    webhook: WebhookDelivery | None = None
    gpus: Sequence[int] = ()
    """The zero-based indexes of the worker's GPUs that are reserved for this attempt."""
    limit_key: str | None = None
    """The job's limit key, such as its customer."""

    payload_text: str = field(default="", repr=False)
    """The payload exactly as it was sent, for example to check a signature or to read all digits of a number."""

    write_log: Callable[[str], object] = field(default=print, repr=False)
    """Set by the worker: receives each line of the log, without a line break at its end."""
    load_spec: Callable[[], JobSpec] | None = field(default=None, repr=False)
    """Set by the worker: converts the job's spec, which most handlers never read."""
    retry_rules: RetryRules | None = field(default=None, repr=False)
    """Set by the worker: decides which failures are retried. Without it, `is_last_try` decides."""

    _create_local_journal: ClassVar[Callable[[Context], Journal]]
    """Creates the journal of a context that was built by hand, which stores nothing. `synod._assembly` sets it."""

    def __post_init__(self) -> None:
        self._cancel_reason: CancelReason | None = None
        self._cancel_callbacks: list[Callable[[], object]] = []
        self._snoozed_for: datetime.timedelta | None = None
        self._retry_request: Retry | None = None
        self._retry_refusal: str | None = None
        self._is_watched = False
        """Whether the handler has looked for its cancellation. The worker then doesn't interrupt it at a timeout."""
        self._journal: Journal | None = None
        self._create_journal: Callable[[Context], Journal] | None = None
        """The worker sets this, and test clients set `_journal`. Other contexts get a journal that stores nothing."""
        self._definition: HandlerDefinition[Any, Any] | None = None
        self._handler_thread_id: int | None = None
        self._has_handler_ended = False
        self._has_attempt_ended = False
        """Set after the handler and the middleware around it have ended."""
        self._is_direct_call = False
        """Whether this is the stand-in for a task that is called like a function, outside any job."""
        self._inherit_limit_key: bool | None = None
        """The option of the worker or the test client."""
        self._has_value_store = True
        """The worker clears this if its cluster has no value store."""
        self._secret_mask: SecretMask | None = None
        self._last_progress_value: str | None = None
        """JSON text that an integration wants as the attempt's `progress_value`, without a line in the log."""
        self._expected_error: BaseException | None = None
        """An error that an integration is about to raise, and that is one of its task's normal answers."""
        self._lock = threading.RLock()

    @cached_property
    def spec(self) -> JobSpec:
        """The job's spec, with its queue, labels and other options."""
        return self.load_spec() if self.load_spec else {}

    @cached_property
    def payload(self) -> Any:
        """The payload as plain JSON values, for middleware. For a task, it is a dict of the arguments by name."""
        return parse_result(self.payload_text)

    @cached_property
    def results(self) -> Mapping[str, Any]:
        """In a workflow, the results of the earlier successful steps by name. JSON is parsed, and other text is not.

        Reading a result in which a secret was masked raises a `ConflictError` with the reason `RESULT_MASKED`.
        """
        texts, masked_steps = split_masked(self.result_texts)
        return with_masked({name: parse_result(text) for name, text in texts.items()}, masked_steps)

    @overload
    def group_results(self) -> list[Any]: ...

    @overload
    def group_results(self, of: HandlerDefinition[Any, Result]) -> list[Result]: ...

    def group_results(self, of: HandlerDefinition[Any, Any] | None = None) -> list[Any]:
        """In the callback of a `synod.group`, returns the members' results in the members' order.

        They are plain JSON values. If the members call the task or handler `of`, they get its return type instead.
        """
        texts: list[str] = []
        while (name := f"{GROUP_MEMBER_PREFIX}{len(texts)}") in self.result_texts:
            texts.append(self.result_texts[name])
        return [parse_result(text) if of is None else of.decode_result(text.encode()) for text in texts]

    def log(self, message: object) -> None:
        """Appends a line to the attempt's log, which `synod job logs` and the console show."""
        held_log = self._journal and self._journal.held_log
        (held_log.write if held_log else self.write_log)(str(message))

    def progress(self, fraction: float, text: str = "", value: object = None) -> None:
        """Reports how much of the work is done, from 0 to 1. NaN counts as 0.

        `value` is sent as JSON, and the finished attempt keeps the last one in `progress_value`. Raises ValueError if
        it can't be written as JSON, or takes more than 4 KiB.
        """
        percent = 0 if math.isnan(fraction) else round(min(1, max(0, fraction)) * 100, 1)
        one_line = re.sub(r"[\r\n]+", " ", text)
        line = f"[progress {percent:g}%] {one_line}".rstrip()
        if value is not None:
            data = encode_json(value)
            if len(data) > MAX_VALUE_BYTES:
                problem = f"progress has a value of {len(data)} bytes, more than {MAX_VALUE_BYTES}: report a summary"
                raise ValueError(problem)
            line += VALUE_MARKER + data.decode()
        self.log(line)

    def step(
        self,
        name: str,
        function: Callable[[], Result] | Callable[[str], Result],
        *,
        retry: RetryPolicy | None = None,
        timeout: datetime.timedelta | None = None,
    ) -> Result:
        """Runs `function`, and returns its result once the cluster has stored it. Later attempts get that result.

        A step that was interrupted runs again. If `function` takes an argument, it gets an idempotency key for the
        systems that it calls, which is the same each time. The result passes through JSON, and is decoded by the
        function's return annotation. In an `async def`, await this and the other durable calls: see `AsyncContext`.

        With `retry` or `timeout`, the step is tried by its own policy, and raises StepFailed after its last try.
        `retry` has the fields and defaults of a job's policy, and a back-off of over a second frees the worker.
        `timeout` limits each try: an async function is cancelled, and any other sees `cancelled`. The next try starts
        only when the function has returned.
        """
        result: Result = self._perform("step", name, function, retry, timeout)
        return result

    def sleep(self, name: str, duration: datetime.timedelta) -> None:
        """Suspends the job for `duration` (at most 366 days), without holding a worker.

        Like the other waits, it leaves the handler by raising `Suspended`. The handler later runs again from its
        start, and this call then returns.
        """
        return cast(None, self._perform("sleep", name, duration))

    def wait_for_signal(self, name: str, *, timeout: datetime.timedelta | None = None, prompt: str = "") -> Any:
        """Suspends the job until `synod job signal ID.NAME`, and returns the signal's data. An early signal counts.

        `prompt` is shown to the person who gives the signal. Raises SignalRejected or SignalTimedOut.
        """
        return self._perform("wait_for_signal", name, timeout, prompt)

    def receive(
        self, name: str, *, topics: Iterable[str] | None = None, max: int = 1, timeout: datetime.timedelta | None = None
    ) -> list[Message]:
        """Takes up to `max` of the oldest messages of `topics` (by default, of all topics) from the job's mailbox.

        If there is none, suspends the job until a client's `send` brings one. Returns an empty list at the timeout.
        """
        messages: list[Message] = self._perform("receive", name, topics, max, timeout)
        return messages

    def restart(self, /, *args: Any, **kwargs: Any) -> NoReturn:
        """Runs the job again from its start with an empty journal, so that a loop can go on without an end.

        Takes a handler's next payload, or a task's next arguments. Without any, the payload stays the same. The job
        keeps its id, its unique key and its unread messages, and its steps get new keys. Raises `Restarted` to leave
        the handler, so an `async def` needn't await it.
        """
        journal = self._open_journal()
        journal.operations.restart(args, kwargs, journal)

    @overload
    def call(self, name: str, job: HandlerJob[Result]) -> Result: ...

    @overload
    def call(self, name: str, job: JobSpec) -> Any: ...

    def call(self, name: str, job: Any) -> Any:
        """Creates a child job exactly once, suspends this job until it has finished, and returns its result.

        Raises CallFailed if the child doesn't succeed.
        """
        return self._perform("call", name, job, False)

    @overload
    def call_all(self, name: str, jobs: Iterable[HandlerJob[Result]]) -> list[Result]: ...

    @overload
    def call_all(self, name: str, jobs: Iterable[HandlerJob[Any] | JobSpec]) -> list[Any]: ...

    def call_all(self, name: str, jobs: Any) -> Any:
        """Like `call`, for jobs that run in parallel. It waits for all of them, even if one fails."""
        return self._perform("call", name, jobs, True)

    @overload
    def start(self, name: str, job: HandlerJob[Result]) -> StartedCall[Result]: ...

    @overload
    def start(self, name: str, job: JobSpec) -> StartedCall[Any]: ...

    def start(self, name: str, job: Any) -> Any:
        """Creates a child job exactly once, and returns without waiting for it. `select` gives its outcome.

        The job fails if the handler returns with a call that no `select` or `cancel_call` has listed. Other calls that
        are still open then are cancelled.
        """
        return self._perform("start", name, job)

    @overload
    def select(
        self,
        name: str,
        *,
        topics: Iterable[str] = (),
        signals: Iterable[str] = (),
        timeout: datetime.timedelta | None = None,
    ) -> SelectedMessage | SelectedSignal | SelectedTimeout: ...

    @overload
    def select(
        self,
        name: str,
        *,
        calls: Iterable[StartedCall[Result]],
        topics: Iterable[str] = (),
        signals: Iterable[str] = (),
        timeout: datetime.timedelta | None = None,
    ) -> Selected[Result]: ...

    def select(
        self,
        name: str,
        *,
        calls: Iterable[StartedCall[Result]] = (),
        topics: Iterable[str] = (),
        signals: Iterable[str] = (),
        timeout: datetime.timedelta | None = None,
    ) -> Selected[Result]:
        """Suspends the job until the first of: the end of a call, a message of `topics`, a signal, and `timeout`.

        Every replay gets the same winner. Of several that are there already, signals win, then calls, each in the
        listed order, and then the oldest message. A loser takes nothing: its message stays in the mailbox, and its
        call goes on. A finished call and a given signal win again if they are listed again.

        Raises SignalRejected for a rejected signal. A failed call raises CallFailed only from the winner's `result()`.
        """
        selected: Selected[Result] = self._perform("select", name, calls, topics, signals, timeout)
        return selected

    def cancel_call(self, name: str, call: StartedCall[Result]) -> CancelledCall[Result]:
        """Cancels a started call, and suspends this job until the call's job has ended, which may be a success."""
        ended: CancelledCall[Result] = self._perform("cancel_call", name, call)
        return ended

    def publish(self, value: object) -> None:
        """Replaces the job's published value, which clients read without a worker, also after the job's end.

        Returns at once, so an `async def` doesn't await it, and a step may call it too. Of values that follow each
        other quickly, only the last is stored. A replay doesn't bring earlier values back. Raises ValueError if the
        value can't be written as JSON, or takes more than 16 KiB.
        """
        journal = self._open_journal()
        journal.operations.publish(value, journal)

    def patched(self, name: str) -> bool:
        """Whether this job takes the new code of the change `name`. The answer is stored, and stays the same.

        It is False for a job that may have passed this place under older code. Call it outside parallel branches.
        """
        is_patched: bool = self._perform("patched", name)
        return is_patched

    @property
    def suspended_on(self) -> str | None:
        """The name of the wait that has suspended the job, or None. `snoozed_for` is then set too, to zero."""
        return self._journal.suspended_on if self._journal else None

    def _warn(self, message: str) -> None:
        """Writes to the attempt's log, also in a replay. A worker copies that log to its own output."""
        self.write_log(f"warning: {message}")
        if self._create_journal is None:
            logging.getLogger("synod.worker").warning("Job %s: %s", self.job_id, message)

    def _current_try(self) -> TrySignal | None:
        signal = current_try.get()
        return signal if signal is not None and signal.context is self else None

    def _retried_step(self) -> RunningStep | None:
        """The step with the option `retry` inside whose function the caller runs."""
        step = self._journal.steps.enclosing() if self._journal else None
        return step if step is not None and step.max_tries is not None and step.is_in_function else None

    def _perform(self, operation: str, name: str, *arguments: object) -> Any:
        journal = self._open_journal()
        call = partial(getattr(journal.operations, operation), name, *arguments)
        return journal.perform(name, call, is_wait=operation not in _OPERATIONS_WITHOUT_WAIT)

    def _open_journal(self) -> Journal:
        with self._lock:
            if self._journal is None:
                create = self._create_journal or Context._create_local_journal
                self._journal = create(self)
            return self._journal

    def snooze(self, delay: datetime.timedelta) -> NoReturn:
        """Ends the attempt, and runs the job again after `delay` (at most 366 days) without using up a try.

        Raises `Snoozed` to leave the handler. The job snoozes even if the handler catches that exception, and the
        first call sets the delay. A job in the mode `atMostOnce` fails instead.
        """
        delay = _checked_delay(delay)
        if (step := self._retried_step()) is not None:
            if step.retry_request is not None:
                raise step.retry_request
            step.has_snoozed = True
        with self._lock:
            if self._retry_request is not None:
                raise self._retry_request
            if self._snoozed_for is None:
                self._snoozed_for = delay
            raise Snoozed(self._snoozed_for)

    def retry(self, delay: datetime.timedelta | None = None, error: BaseException | None = None) -> NoReturn:
        """Fails the attempt, and runs the job again after `delay`, or else after the retry policy's wait.

        This uses up a try. `error` is recorded as the failure, and defaults to the exception that is being handled.
        Raises `Retry` to leave the handler, and the job is retried even if the handler catches that exception. If the
        job can't be retried, raises `error` instead, or `RetryRefused` if there is none. Inside a step with the option
        `retry`, all of this applies to the step and its tries instead.
        """
        delay = None if delay is None else _checked_delay(delay)
        if error is None:
            error = sys.exc_info()[1]
        elif not isinstance(error, BaseException):
            raise TypeError(f"error must be an exception, not {error!r}")
        if (step := self._retried_step()) is not None and not step.has_snoozed:
            raise step.ask_for_retry(delay, error)
        with self._lock:
            if self._snoozed_for is not None:
                raise Snoozed(self._snoozed_for)
            refusal = self._rules().refusal
            if refusal is None:
                self._retry_request = self._retry_request or Retry(delay, error)
                raise self._retry_request
            if error is None:
                raise RetryRefused(f"the handler asked for a retry, but {refusal}")
            self._retry_refusal = refusal
            raise error

    def will_retry(self, error: BaseException) -> bool:
        """Whether the job runs again if the handler raises `error`. Middleware can report only final failures."""
        if self._journal is not None and (self._journal.misuse or self._journal.clean_up.is_finished_by(error)):
            return False
        if self._snoozed_for is not None and not self._rules().job.is_at_most_once:
            return True
        return self._retry_request is not None or self._rules().retries(error)

    @property
    def retry_request(self) -> Retry | None:
        """What `retry` has raised to ask for a retry, or None if it hasn't."""
        return self._retry_request

    def _rules(self) -> RetryRules:
        return self.retry_rules or RetryRules(JobTries(self.failures, 1 if self.is_last_try else 2, True))

    @property
    def snoozed_for(self) -> datetime.timedelta | None:
        """The delay that the handler passed to `snooze`, or None if it hasn't called it."""
        return self._snoozed_for

    @property
    def cancelled(self) -> bool:
        """Whether the handler should stop: the job was cancelled or timed out, or the worker is stopping.

        Inside a step, this and the related methods also report the step's own `timeout`.
        """
        return self.cancel_reason is not None

    @property
    def cancel_reason(self) -> CancelReason | None:
        self._is_watched = True
        if self._journal is not None and (signal := self._current_try()) and signal.is_aborted:
            return self._cancel_reason or "timed_out"
        return self._cancel_reason

    def raise_if_cancelled(self) -> None:
        """Raises `Cancelled` if the handler should stop."""
        if self.cancel_reason is not None:
            raise Cancelled(self.cancel_reason)

    def wait_cancelled(self, timeout: datetime.timedelta | None = None) -> bool:
        """Blocks until the handler should stop or `timeout` has passed, and returns `cancelled`.

        Use it instead of `time.sleep`. An `async def` handler doesn't need it, because its task is cancelled.
        """
        if timeout is not None and not isinstance(timeout, datetime.timedelta):
            raise TypeError(f"timeout must be a timedelta, such as timedelta(seconds=5), not {timeout!r}")
        event = threading.Event()
        unsubscribe = self.on_cancel(event.set)
        try:
            return event.wait(None if timeout is None else timeout.total_seconds())
        finally:
            unsubscribe()

    def on_cancel(self, callback: Callable[[], object]) -> Callable[[], None]:
        """Calls `callback` when the handler should stop, or at once if it already should.

        The callback may run in another thread and must not block. Returns a function that removes the callback.
        """
        if self._journal is not None and (signal := self._current_try()):
            return signal.on_abort(callback)
        with self._lock:
            already_cancelled = self.cancelled
            if not already_cancelled:
                self._cancel_callbacks.append(callback)
        if already_cancelled:
            callback()

        def unsubscribe() -> None:
            with self._lock, contextlib.suppress(ValueError):
                self._cancel_callbacks.remove(callback)

        return unsubscribe

    def request_cancel(self, reason: CancelReason = "cancelled") -> None:
        """Asks the handler to stop. Workers and tests call this. Only the first reason is recorded."""
        with self._lock:
            if self._cancel_reason is not None:
                return
            self._cancel_reason = reason
            callbacks, self._cancel_callbacks = self._cancel_callbacks, []
        if self._journal is not None:
            self._journal.stop_requested()
        self._run_cancel_callbacks(callbacks)

    def _run_cancel_callbacks(self, callbacks: Iterable[Callable[[], object]]) -> None:
        for callback in callbacks:
            try:
                callback()
            except Exception as error:
                self.log(f"an on_cancel callback raised {error!r}")


class AsyncContext(Context):
    """The context of an `async def` handler. It only tells type checkers that the durable calls are awaited there."""

    if TYPE_CHECKING:

        @overload  # type: ignore[override]
        def step(
            self,
            name: str,
            function: Callable[[], Awaitable[Result]],
            *,
            retry: RetryPolicy | None = None,
            timeout: datetime.timedelta | None = None,
        ) -> Coroutine[Any, Any, Result]: ...

        @overload
        def step(
            self,
            name: str,
            function: Callable[[str], Awaitable[Result]],
            *,
            retry: RetryPolicy | None = None,
            timeout: datetime.timedelta | None = None,
        ) -> Coroutine[Any, Any, Result]: ...

        @overload
        def step(
            self,
            name: str,
            function: Callable[[], Result] | Callable[[str], Result],
            *,
            retry: RetryPolicy | None = None,
            timeout: datetime.timedelta | None = None,
        ) -> Coroutine[Any, Any, Result]: ...

        def step(self, name: str, function: Any, **options: Any) -> Any: ...

        async def receive(  # type: ignore[override]
            self,
            name: str,
            *,
            topics: Iterable[str] | None = None,
            max: int = 1,
            timeout: datetime.timedelta | None = None,
        ) -> list[Message]: ...

        async def sleep(self, name: str, duration: datetime.timedelta) -> None: ...  # type: ignore[override]

        async def wait_for_signal(
            self, name: str, *, timeout: datetime.timedelta | None = None, prompt: str = ""
        ) -> Any: ...

        @overload  # type: ignore[override]
        async def call(self, name: str, job: HandlerJob[Result]) -> Result: ...

        @overload
        async def call(self, name: str, job: JobSpec) -> Any: ...

        async def call(self, name: str, job: Any) -> Any: ...

        @overload  # type: ignore[override]
        async def call_all(self, name: str, jobs: Iterable[HandlerJob[Result]]) -> list[Result]: ...

        @overload
        async def call_all(self, name: str, jobs: Iterable[HandlerJob[Any] | JobSpec]) -> list[Any]: ...

        async def call_all(self, name: str, jobs: Any) -> Any: ...

        @overload  # type: ignore[override]
        async def start(self, name: str, job: HandlerJob[Result]) -> StartedCall[Result]: ...

        @overload
        async def start(self, name: str, job: JobSpec) -> StartedCall[Any]: ...

        async def start(self, name: str, job: Any) -> Any: ...

        @overload  # type: ignore[override]
        async def select(
            self,
            name: str,
            *,
            topics: Iterable[str] = (),
            signals: Iterable[str] = (),
            timeout: datetime.timedelta | None = None,
        ) -> SelectedMessage | SelectedSignal | SelectedTimeout: ...

        @overload
        async def select(
            self,
            name: str,
            *,
            calls: Iterable[StartedCall[Result]],
            topics: Iterable[str] = (),
            signals: Iterable[str] = (),
            timeout: datetime.timedelta | None = None,
        ) -> Selected[Result]: ...

        async def select(self, name: str, **options: Any) -> Any: ...

        async def cancel_call(self, name: str, call: StartedCall[Result]) -> CancelledCall[Result]: ...  # type: ignore[override]

        async def patched(self, name: str) -> bool: ...  # type: ignore[override]


def _checked_delay(delay: object) -> datetime.timedelta:
    """A negative delay, a time in the past, is no wait."""
    if not isinstance(delay, datetime.timedelta):
        raise TypeError(f"delay must be a timedelta, such as timedelta(seconds=5), not {delay!r}")
    if delay > _MAX_DELAY:
        raise ValueError(f"a job can wait for at most {_MAX_DELAY.days} days, not {delay}")
    return max(delay, datetime.timedelta(0))
