"""Continues an OpenTelemetry trace from the code that submits a job into its handler. Call `instrument()`."""

from __future__ import annotations

import hashlib
from collections.abc import Awaitable, Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Any

try:
    from opentelemetry import context as otel_context
    from opentelemetry import propagate, trace
    from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator
except ModuleNotFoundError as error:
    raise ModuleNotFoundError("synod.opentelemetry needs OpenTelemetry: pip install opentelemetry-sdk") from error

from synod._warnings import warn_once
from synod.context import Context
from synod.hooks import Dual, Submission, middleware, on_process_stop, remove_hook, submit_middleware
from synod.hooks.submissions import MAX_LABEL_CHARACTERS

__all__ = ["instrument", "uninstrument"]

# The cluster ignores only these labels when it compares a repeated idempotency key. The most important come first.
_TRACE_LABELS = ("traceparent", "tracestate", "sentry-trace", "baggage")
_FLUSH_TIMEOUT_MS = 3_000
_W3C = TraceContextTextMapPropagator()

_hooks: list[object] = []


def instrument(tracer_provider: trace.TracerProvider | None = None) -> None:
    """Creates a span for each submission and each attempt in this process. The default is the global provider."""
    if _hooks:
        warn_once("instrument", "synod.opentelemetry.instrument() was called twice, and only the first call counts")
        return
    tracing = _Tracing(tracer_provider)
    _hooks.append(submit_middleware(Dual(tracing.send, tracing.send_async)))
    _hooks.append(middleware(Dual(tracing.process, tracing.process_async)))
    _hooks.append(on_process_stop(tracing.flush))


def uninstrument() -> None:
    """Undoes `instrument`, for example after a test."""
    while _hooks:
        remove_hook(_hooks.pop())


class _Tracing:
    def __init__(self, provider: trace.TracerProvider | None) -> None:
        self._provider = provider
        self._tracer = trace.get_tracer("synod", tracer_provider=provider)

    def send(self, submission: Submission, next: Callable[[], list[str]]) -> list[str]:
        with self._send_span(submission) as span:
            return _with_job_id(span, next())

    async def send_async(self, submission: Submission, next: Callable[[], Awaitable[list[str]]]) -> list[str]:
        with self._send_span(submission) as span:
            return _with_job_id(span, await next())

    def process(self, context: Context, next: Callable[[], Any]) -> Any:
        with _ProcessSpan(self._tracer, context):
            return next()

    async def process_async(self, context: Context, next: Callable[[], Awaitable[Any]]) -> Any:
        with _ProcessSpan(self._tracer, context):
            return await next()

    def flush(self) -> None:
        # Only the SDK's provider has this method.
        if force_flush := getattr(self._provider or trace.get_tracer_provider(), "force_flush", None):
            force_flush(_FLUSH_TIMEOUT_MS)

    @contextmanager
    def _send_span(self, submission: Submission) -> Iterator[trace.Span]:
        queues = {job.get("queue") or "default" for job in submission.jobs}
        name = "send"
        attributes: dict[str, str | int] = {
            "messaging.system": "synod",
            "messaging.operation.name": "send",
            "messaging.operation.type": "send",
        }
        if len(queues) == 1:
            queue = attributes["messaging.destination.name"] = str.__str__(queues.pop())
            name = f"send {queue}"
        if len(submission.jobs) > 1:
            attributes["messaging.batch.message_count"] = len(submission.jobs)
        with self._tracer.start_as_current_span(name, kind=trace.SpanKind.PRODUCER, attributes=attributes) as span:
            # A job that names a trace of its own must not get the other labels of this one.
            untraced = [job for job in submission.jobs if "traceparent" not in (job.get("labels") or {})]
            submission.add_optional_labels(_current_trace_labels(), to=untraced)
            try:
                yield span
            except Exception as error:
                span.set_attribute("error.type", type(error).__name__)
                raise


class _ProcessSpan:
    """The span of an attempt. Its parent is the submitter's span, because the coordinator's may never be exported."""

    def __init__(self, tracer: trace.Tracer, context: Context) -> None:
        self._tracer = tracer
        self._context = context

    def __enter__(self) -> None:
        context = self._context
        labels = context.spec.get("labels") or {}
        parent = _W3C.extract(labels, propagate.extract(labels, otel_context.Context()))
        queue = context.spec.get("queue") or "default"
        self._span = self._tracer.start_span(
            f"process {context.handler}",
            parent,
            kind=trace.SpanKind.CONSUMER,
            links=[_link_to_attempt(context, trace.get_current_span(parent).get_span_context())],
            attributes={
                "messaging.system": "synod",
                "messaging.operation.name": "process",
                "messaging.operation.type": "process",
                "messaging.destination.name": queue,
                "messaging.message.id": context.job_id,
                "synod.job.id": context.job_id,
                "synod.queue": queue,
                "synod.attempt": context.attempt,
                "synod.handler": context.handler,
            },
        )
        self._token = otel_context.attach(trace.set_span_in_context(self._span, parent))

    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        otel_context.detach(self._token)
        try:
            _record_end(self._span, self._context, error)
        finally:
            self._span.end()


def _with_job_id(span: trace.Span, job_ids: list[str]) -> list[str]:
    if len(job_ids) == 1:
        span.set_attributes({"messaging.message.id": str(job_ids[0]), "synod.job.id": str(job_ids[0])})
    return job_ids


def _current_trace_labels() -> Mapping[str, str]:
    carrier: dict[str, str] = {}
    propagate.inject(carrier)
    # The coordinator reads this format, whichever propagators the application has chosen.
    _W3C.inject(carrier)
    labels = {name: _fitting_members(carrier.get(name, "").split(",")) for name in _TRACE_LABELS}
    return {name: value for name, value in labels.items() if value}


def _fitting_members(members: Sequence[str]) -> str:
    """Joins the members of a list, such as `baggage`, and leaves out those for which a label has no room."""
    kept: list[str] = []
    for member in members:
        if len(",".join([*kept, member])) <= MAX_LABEL_CHARACTERS:
            kept.append(member)
    return ",".join(kept)


def _link_to_attempt(context: Context, submitter: trace.SpanContext) -> trace.Link:
    """Derives the ids of the coordinator's span for this attempt, as `job-spans.ts` does."""
    outermost_id = context.outermost_id or context.parent_id or context.job_id
    trace_id = submitter.trace_id if submitter.is_valid else _id_of(outermost_id, 32)
    span_id = _id_of(f"{context.job_id} attempt {context.attempt}", 16)
    return trace.Link(trace.SpanContext(trace_id, span_id, is_remote=True))


def _id_of(text: str, digits: int) -> int:
    return int(hashlib.sha256(text.encode()).hexdigest()[:digits], 16)


def _record_end(span: trace.Span, context: Context, error: BaseException | None) -> None:
    if request := context.retry_request:
        error = request if request.error is None else request.error
    if context.cancel_reason == "timed_out":
        error_type = "timedOut"
    elif error is not None and not context.cancelled and context.snoozed_for is None:
        error_type = type(error).__name__
        # An error's message may quote the payload.
        if not context.spec.get("handler", {}).get("secret_payload"):
            span.record_exception(error)
    else:
        return
    span.set_attribute("error.type", error_type)
    span.set_status(trace.StatusCode.ERROR, error_type)
