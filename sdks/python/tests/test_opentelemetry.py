import hashlib
import json
from collections.abc import Iterator
from datetime import timedelta

import pytest
from opentelemetry import baggage, context, trace
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter

import synod
import synod.opentelemetry
from synod.client._encode import encode
from synod.testing import TestClient, run_handler


@pytest.fixture
def spans(own_hooks: None) -> Iterator[InMemorySpanExporter]:
    exporter, provider = InMemorySpanExporter(), TracerProvider(shutdown_on_exit=False)
    provider.add_span_processor(SimpleSpanProcessor(exporter))
    synod.opentelemetry.instrument(provider)
    yield exporter
    synod.opentelemetry.uninstrument()


@synod.handler("traced")
async def traced(how: str, attempt: synod.AsyncContext) -> str:
    if how == "snooze" and attempt.attempt == 1:
        attempt.snooze(timedelta(hours=1))
    if how == "sleep":
        await attempt.sleep("nap", timedelta(hours=1))
    if how == "raise":
        raise KeyError(how)
    if how == "retry" and attempt.attempt == 1:
        attempt.retry(error=ConnectionError())
    return str(baggage.get_baggage("tenant"))


def test_a_failure_is_an_error_and_a_snooze_is_not(spans: InMemorySpanExporter) -> None:
    client = TestClient(traced)
    for how in ["snooze", "raise"]:
        client.wait(client.submit(traced.job(how)))
    attempts = [span for span in spans.get_finished_spans() if span.kind == trace.SpanKind.CONSUMER]
    assert [span.status.is_ok for span in attempts] == [True, True, False]


def test_spans_have_the_attributes_that_the_conventions_for_messaging_require(spans: InMemorySpanExporter) -> None:
    TestClient(traced).run(traced.job(""))
    finished = spans.get_finished_spans()
    assert [span.name for span in finished] == ["send default", "process traced"]
    for span, operation in zip(finished, ["send", "process"], strict=True):
        attributes = span.attributes or {}
        assert attributes["messaging.system"] == "synod"
        assert attributes["messaging.operation.name"] == attributes["messaging.operation.type"] == operation
        assert attributes["messaging.destination.name"] == "default"
        assert "error.type" not in attributes


def test_a_failed_send_has_the_type_of_its_error(spans: InMemorySpanExporter) -> None:
    client = TestClient(traced)
    client.submit(traced.job("first"), idempotency_key="key")
    with pytest.raises(synod.ConflictError):
        client.submit(traced.job("second"), idempotency_key="key")
    failed = spans.get_finished_spans()[-1]
    assert (failed.status.is_ok, (failed.attributes or {})["error.type"]) == (False, "ConflictError")


def test_a_suspension_is_not_an_error(spans: InMemorySpanExporter) -> None:
    TestClient(traced).run(traced.job("sleep"))
    assert [span.status.is_ok for span in spans.get_finished_spans()] == [True, True, True]


def test_a_retry_is_recorded_as_its_cause(spans: InMemorySpanExporter) -> None:
    client = TestClient(traced)
    client.wait(client.submit(traced.job("retry")))
    assert [span.status.description for span in spans.get_finished_spans()] == [None, "ConnectionError", None]


def test_an_errors_message_is_left_out_if_the_payload_is_secret(spans: InMemorySpanExporter) -> None:
    with pytest.raises(KeyError):
        run_handler(traced.job("raise", secret_payload=True))
    [span] = spans.get_finished_spans()
    assert (span.status.description, span.events) == ("KeyError", ())


@pytest.mark.parametrize(("parent_id", "outermost_id"), [("j1", None), ("j2", "j1")])
def test_a_step_without_a_trace_links_to_the_trace_of_its_outermost_workflow(
    spans: InMemorySpanExporter, parent_id: str, outermost_id: str | None
) -> None:
    run_handler(traced, "", synod.Context(job_id="j3", parent_id=parent_id, outermost_id=outermost_id))
    [span] = spans.get_finished_spans()
    assert f"{span.links[0].context.trace_id:032x}" == hashlib.sha256(b"j1").hexdigest()[:32]


def test_baggage_reaches_the_handler_without_the_entries_that_do_not_fit(spans: InMemorySpanExporter) -> None:
    client = TestClient(traced)
    token = context.attach(baggage.set_baggage("tenant", "a", baggage.set_baggage("long", "x" * 300)))
    try:
        job_id = client.submit(traced.job(""))
    finally:
        context.detach(token)
    assert client.get(job_id).spec["labels"]["baggage"] == "tenant=a"
    assert client.result(job_id) == "a"


def test_a_job_keeps_its_own_trace_and_a_full_job_gets_none(spans: InMemorySpanExporter) -> None:
    client = TestClient(traced)
    own = {"traceparent": f"00-{'a' * 32}-{'b' * 16}-01"}
    full = {f"label-{index}": "" for index in range(64)}
    flow = synod.Workflow().step("full", traced.job("", labels=full))
    job_ids = client.submit_many([traced.job("", labels=own), traced.job("", labels=full), flow])
    assert [client.get(job_id).spec.get("labels", {}) for job_id in job_ids] == [own, full, {}]


def test_optional_labels_do_not_push_a_batch_over_the_size_of_a_request() -> None:
    submission = synod.Submission([{"exec": {"command": "x" * 3800}} for _ in range(1000)])
    submission.add_optional_labels({"small": "x", "large": "x" * 256})
    assert submission.jobs[0]["labels"] == {"small": "x"}
    assert len(json.dumps([encode("JobSpec", job) for job in submission.jobs])) < 4 * 1024 * 1024
