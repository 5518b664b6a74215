"""Sentry and OpenTelemetry, each of which an environment variable turns on."""

import os

import sentry_sdk
import synod
import synod.opentelemetry
from opentelemetry import trace
from opentelemetry.instrumentation.django import DjangoInstrumentor
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import ConsoleSpanExporter, SimpleSpanProcessor


def hide_secrets(context, event):
    """Messages, local variables and breadcrumbs may quote a secret payload."""
    if not context.spec["handler"].get("secret_payload"):
        return event
    if "exception" not in event:
        return None
    types = [{"type": error["type"]} for error in event["exception"]["values"]]
    return {"event_id": event["event_id"], "tags": event["tags"], "exception": {"values": types}}


def report_errors():
    if not os.environ.get("SENTRY_DSN"):
        return
    sentry_sdk.init()

    @synod.middleware
    def report_to_sentry(context, next):
        with sentry_sdk.isolation_scope() as scope:
            scope.clear_breadcrumbs()
            scope.set_tag("job_id", context.job_id)
            scope.set_tag("handler", context.handler)
            scope.add_event_processor(lambda event, hint: hide_secrets(context, event))
            try:
                return next()
            except Exception:
                if not context.cancelled:
                    sentry_sdk.capture_exception()
                    sentry_sdk.flush()
                raise


def record_traces():
    if not os.environ.get("SPANS_FILE"):
        return
    # A real site sends its spans to a collector instead, with OTLPSpanExporter.
    file = open(os.environ["SPANS_FILE"], "a")  # noqa: SIM115
    exporter = ConsoleSpanExporter(out=file, formatter=lambda span: span.to_json(indent=None) + "\n")
    provider = TracerProvider()
    provider.add_span_processor(SimpleSpanProcessor(exporter))
    trace.set_tracer_provider(provider)
    DjangoInstrumentor().instrument()
    synod.opentelemetry.instrument()
