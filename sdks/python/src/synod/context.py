"""What a handler knows about the attempt that it runs."""

from __future__ import annotations

import contextlib
import datetime
import math
import re
import sys
import threading
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import TYPE_CHECKING, Any, Literal, NoReturn, TypeVar, overload

from synod._retries import JobTries, Retry, RetryRefused, RetryRules
from synod.serialization import parse_result

if TYPE_CHECKING:
    from synod.handlers import HandlerDefinition
    from synod.models import JobSpec

Result = TypeVar("Result")

GROUP_MEMBER_PREFIX = "member-"
"""In a group, a member's step is named by this prefix and its index."""

CancelReason = Literal["cancelled", "timed_out", "lease_lapsed", "outdated", "stopped"]
"""Why an attempt is asked to stop before its handler has returned."""

_MAX_DELAY = datetime.timedelta(days=366)


class Cancelled(BaseException):
    """Ends a handler that was asked to stop. Like `asyncio.CancelledError`, it passes through `except Exception`."""


class Snoozed(BaseException):
    """Raised by `Context.snooze` to leave the handler. It passes through `except Exception`."""

    def __init__(self, delay: datetime.timedelta) -> None:
        super().__init__(delay)
        self.delay = delay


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
    failures: int | None = 0
    """How many earlier attempts failed or timed out. A manual retry resets it. None with a coordinator of 0.2."""
    is_last_try: bool | None = False
    """Whether a failure of this attempt fails the job, which has no retry left. None with a coordinator of 0.2."""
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
    array_index: int | None = None
    """The zero-based index, if the job is one task of an array job, a `for_each` step or a broadcast."""
    array_size: int | None = None
    item: str | None = None
    """The list item of a `for_each` step's task. A string is passed unchanged, and any other item as JSON."""
    date: str | None = None
    """The day that a scheduled job runs for, such as `2026-12-20`."""
    schedule_id: str | None = None
    """The schedule that the run belongs to. None for other jobs, and with a coordinator of 0.2."""
    nominal: datetime.datetime | None = None
    """The scheduled time that the run is for, in UTC. Set together with `schedule_id`."""
    webhook: WebhookDelivery | None = None
    gpus: Sequence[int] = ()
    """The zero-based indexes of the worker's GPUs that are reserved for this attempt."""

    payload_text: str = field(default="", repr=False)
    """The payload exactly as it was sent, for example to check a signature or to read all digits of a number."""

    write_log: Callable[[str], object] = field(default=print, repr=False)
    """Set by the worker: receives each line of the log, without a line break at its end."""
    load_spec: Callable[[], JobSpec] | None = field(default=None, repr=False)
    """Set by the worker: converts the job's spec, which most handlers never read."""
    retry_rules: RetryRules | None = field(default=None, repr=False)
    """Set by the worker: decides which failures are retried. Without it, `is_last_try` decides."""

    def __post_init__(self) -> None:
        self._cancel_reason: CancelReason | None = None
        self._cancel_callbacks: list[Callable[[], object]] = []
        self._snoozed_for: datetime.timedelta | None = None
        self._retry_request: Retry | None = None
        self._was_retry_refused = False
        self._is_watched = False
        """Whether the handler has looked for its cancellation. The worker then doesn't interrupt it at a timeout."""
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
        """In a workflow, the results of the earlier successful steps by name. JSON is parsed, and other text is not."""
        return {name: parse_result(text) for name, text in self.result_texts.items()}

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
        self.write_log(str(message))

    def progress(self, fraction: float, text: str = "") -> None:
        """Reports how much of the work is done, from 0 to 1."""
        if math.isnan(fraction):
            raise ValueError("progress is a number from 0 to 1, not NaN")
        percent = round(min(1, max(0, fraction)) * 100, 1)
        one_line = re.sub(r"[\r\n]+", " ", text)
        self.log(f"[progress {percent:g}%] {one_line}".rstrip())

    def snooze(self, delay: datetime.timedelta) -> NoReturn:
        """Ends the attempt, and runs the job again after `delay` (at most 366 days) without using up a try.

        Raises `Snoozed` to leave the handler. The job snoozes even if the handler catches that exception, and the
        first call sets the delay. A job in the mode `atMostOnce` fails instead.
        """
        delay = _checked_delay(delay)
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
        job can't be retried, raises `error` instead, or `RetryRefused` if there is none.
        """
        delay = None if delay is None else _checked_delay(delay)
        if error is None:
            error = sys.exc_info()[1]
        elif not isinstance(error, BaseException):
            raise TypeError(f"error must be an exception, not {error!r}")
        with self._lock:
            if self._snoozed_for is not None:
                raise Snoozed(self._snoozed_for)
            refusal = self._rules().refusal
            if refusal is None:
                self._retry_request = self._retry_request or Retry(delay, error)
                raise self._retry_request
            if error is None:
                raise RetryRefused(f"the handler asked for a retry, but {refusal}")
            self._was_retry_refused = True
            raise error

    def will_retry(self, error: BaseException) -> bool:
        """Whether the job runs again if the handler raises `error`. Middleware can report only final failures."""
        if self._snoozed_for is not None and not self._rules().job.is_at_most_once:
            return True
        return self._retry_request is not None or self._rules().retries(error)

    @property
    def retry_request(self) -> Retry | None:
        """What `retry` has raised to ask for a retry, or None if it hasn't."""
        return self._retry_request

    def _rules(self) -> RetryRules:
        return self.retry_rules or RetryRules(JobTries(self.failures or 0, 1 if self.is_last_try else 2, True))

    @property
    def snoozed_for(self) -> datetime.timedelta | None:
        """The delay that the handler passed to `snooze`, or None if it hasn't called it."""
        return self._snoozed_for

    @property
    def cancelled(self) -> bool:
        """Whether the handler should stop: the job was cancelled or timed out, or the worker is stopping."""
        return self.cancel_reason is not None

    @property
    def cancel_reason(self) -> CancelReason | None:
        self._is_watched = True
        return self._cancel_reason

    def raise_if_cancelled(self) -> None:
        """Raises `Cancelled` if the handler should stop."""
        if self.cancelled:
            raise Cancelled(self._cancel_reason)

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
        for callback in callbacks:
            try:
                callback()
            except Exception as error:
                self.log(f"an on_cancel callback raised {error!r}")


def _checked_delay(delay: object) -> datetime.timedelta:
    """A negative delay, a time in the past, is no wait."""
    if not isinstance(delay, datetime.timedelta):
        raise TypeError(f"delay must be a timedelta, such as timedelta(seconds=5), not {delay!r}")
    if delay > _MAX_DELAY:
        raise ValueError(f"a job can wait for at most {_MAX_DELAY.days} days, not {delay}")
    return max(delay, datetime.timedelta(0))
