"""Middleware, process hooks and events in a real worker, and the manual's ways to OpenTelemetry and Sentry."""

import gzip
import hashlib
import json
import re
import shutil
import signal
import threading
from collections.abc import Iterator
from datetime import timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
from opentelemetry.sdk.trace import TracerProvider

import synod
import synod.opentelemetry
from synod._secret_mask import MASK

from . import tasks
from .harness import Harness, exit_status, until

MANUAL = Path(__file__).resolve().parents[4] / "docs/using/middleware.md"
STACKS = [[], ["def"], ["async"], ["def", "async"], ["async", "def"], ["def", "async", "def"]]


def job(name: str, payload: object, **options: Any) -> Any:
    return {"handler": {"handler": name, "payload": json.dumps(payload).encode()}, **options}


def lines(harness: Harness, name: str) -> list[str]:
    file = harness.directory / name
    return file.read_text().splitlines() if file.exists() else []


def events_of(harness: Harness, job_id: str) -> list[str]:
    """An event is repeated if its process dies just after the listener has returned."""
    return list(dict.fromkeys(lines(harness, f"events-{job_id}")))


def copy_examples(harness: Harness) -> None:
    for name, code in re.findall(r"```python file=(\S+)\n(.*?)```", MANUAL.read_text(), re.DOTALL):
        (harness.directory / name).write_text(code)


@pytest.fixture(autouse=True)
def _application(harness: Harness) -> None:
    for module in ["hooked.py", "slow_tasks.py"]:
        shutil.copy(Path(__file__).with_name(module), harness.directory)


@pytest.mark.parametrize("concurrency", [1, 2])
def test_any_middleware_surrounds_any_handler_also_when_it_is_cancelled(harness: Harness, concurrency: int) -> None:
    harness.start("hooked", "slow_tasks", f"--concurrency={concurrency}")
    pids = set()
    for stack in STACKS:
        pids.add(harness.run(job("use", stack)))
        assert harness.run(job("def", "")) == [stack, "def" in stack, concurrency == 1]
        assert harness.run(job("async", "")) == [stack, True]
        assert harness.run(job("wrapped", "")) == [stack, True]
        for handler in ["def", "async", "wrapped"]:
            job_id = harness.submit_and_await_start(job(handler, "wait", kill_grace=timedelta(hours=1)))
            harness.client.cancel(job_id)
            assert harness.outcomes(job_id) == ["cancelled"]
            assert lines(harness, f"trail-{job_id}") == ["handler", *reversed(stack)]
    assert harness.run(job("block_softly", "sleep" if concurrency == 1 else "loop")) == "partial"
    assert harness.run(job("await_softly", None)) == "partial"
    assert harness.run(job("await_softly_wrapped", None)) == "partial"
    [attempt] = harness.wait(harness.submit(job("def", "raise"))).attempts
    assert b"in blocking" in attempt.stderr_tail
    assert b"synod/hooks" not in attempt.stderr_tail
    assert b"listener" not in attempt.stdout_tail
    assert pids == {harness.run(tasks.pid.job())}


def test_listeners_learn_of_attempts_whose_process_is_gone(harness: Harness, capfd: pytest.CaptureFixture[str]) -> None:
    worker = harness.start("hooked")
    expected = {}
    for options, events in [
        (job("def", "snooze"), ["snoozed", "succeeded"]),
        (job("def", "crash"), ["failed ProcessCrashed"]),
        (job("def", "raise", labels={"listener": "crashes"}), ["failed KeyError"]),
    ]:
        job_id = harness.submit(options)
        expected[job_id] = events
        # The listener's crash must not hit a later job.
        until(lambda: all(events_of(harness, it) == wanted for it, wanted in expected.items()))

    secret_id = harness.submit(tasks.length.job("open sesame", secret_payload=True))
    until(lambda: events_of(harness, secret_id))

    # The only process is killed while the worker stops, so another has to start for the event.
    job_id = harness.submit_and_await_start(tasks.hold.job("stubborn", kill_grace=timedelta(milliseconds=1)))
    worker.send_signal(signal.SIGTERM)
    worker.send_signal(signal.SIGINT)
    assert exit_status(worker) == 0
    assert events_of(harness, job_id) == ["lost"]
    assert lines(harness, "lifecycle") == ["start"] * 4 + ["stop"]
    output = capfd.readouterr().out.splitlines()
    assert f"[{job_id}] the listener got stubborn" in output
    assert f"[{secret_id}] the listener got {MASK}" in output


def test_a_replaced_process_runs_its_stop_hooks_and_no_event_is_lost(harness: Harness) -> None:
    harness.start("hooked", "--max-jobs-per-process=1")
    job_id = harness.submit(job("def", ""))
    until(lambda: events_of(harness, job_id) == ["succeeded"])
    until(lambda: sorted(lines(harness, "lifecycle")) == ["start", "start", "stop"])


def test_a_failing_start_hook_stops_the_worker(harness: Harness, capfd: pytest.CaptureFixture[str]) -> None:
    (harness.directory / "broken.py").write_text("import synod; synod.on_process_start(lambda: 1 / 0)")
    assert exit_status(harness.spawn("tasks", "broken")) == 1
    assert "ZeroDivisionError" in capfd.readouterr().err


EXPORTING = """
from opentelemetry import trace
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor, ConsoleSpanExporter

exporter = ConsoleSpanExporter(out=open("spans", "a"), formatter=lambda span: span.to_json(None) + "\\n")
provider = TracerProvider(shutdown_on_exit=False)
provider.add_span_processor(BatchSpanProcessor(exporter, schedule_delay_millis=3_600_000))
trace.set_tracer_provider(provider)
"""


@pytest.mark.usefixtures("own_hooks")
def test_one_trace_runs_from_a_request_into_the_handler(harness: Harness) -> None:
    copy_examples(harness)
    (harness.directory / "exporting.py").write_text(EXPORTING)
    worker = harness.start("hooked", "exporting", "tracing", "timing", "tenants", "connections", "alerts")
    provider = TracerProvider(shutdown_on_exit=False)
    client, key = harness.client, harness.directory.as_posix()
    synod.opentelemetry.instrument(provider)
    try:
        with provider.get_tracer("web").start_as_current_span("request") as request:
            job_id = client.submit(job("async", ""), idempotency_key=key)
            client.schedules.set("traced", cron="0 0 1 1 *", job=job("async", ""), paused=True)
        assert client.submit(job("async", ""), idempotency_key=key) == job_id
    finally:
        synod.opentelemetry.uninstrument()
    assert "traceparent" not in repr(client.schedules.get("traced"))
    client.schedules.delete("traced")
    _, trace_id, sender_id, _ = harness.wait(job_id).spec["labels"]["traceparent"].split("-")
    worker.terminate()
    assert exit_status(worker) == 0

    [span] = [span for span in map(json.loads, lines(harness, "spans")) if span["attributes"]["synod.job.id"] == job_id]
    assert int(trace_id, 16) == request.get_span_context().trace_id
    assert span["name"] == "process async"
    assert (span["context"]["trace_id"], span["parent_id"]) == (f"0x{trace_id}", f"0x{sender_id}")
    attempt_span_id = hashlib.sha256(f"{job_id} attempt 1".encode()).hexdigest()[:16]
    assert span["links"][0]["context"]["span_id"] == f"0x{attempt_span_id}"


@pytest.fixture
def sentry_events(harness: Harness) -> Iterator[list[Any]]:
    """The events that a mock of Sentry has received. The harness's workers get its address."""
    events: list[Any] = []

    class Ingest(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"]))
            items = gzip.decompress(body).splitlines()
            if json.loads(items[1])["type"] == "event":
                events.append(json.loads(items[2]))
            self.send_response(200)
            self.send_header("Content-Length", "0")
            self.end_headers()

        def log_message(self, *_: object) -> None:
            """Keeps requests out of the test's output."""

    with ThreadingHTTPServer(("127.0.0.1", 0), Ingest) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        harness._environment["SENTRY_DSN"] = f"http://key@127.0.0.1:{server.server_port}/1"
        harness._environment["no_proxy"] = "127.0.0.1"
        yield events
        server.shutdown()


TAGGING = """
import sentry_sdk, synod

@synod.handler("tag")
async def tag(name: str) -> None:
    sentry_sdk.set_tag(name, "yes")
    sentry_sdk.add_breadcrumb(message=name)
    raise ValueError(name)
"""


@pytest.mark.parametrize("concurrency", [1, 2])
def test_the_manuals_recipe_gives_sentry_one_event_for_each_failure(
    harness: Harness, sentry_events: list[Any], concurrency: int
) -> None:
    copy_examples(harness)
    (harness.directory / "tagging.py").write_text(TAGGING)
    worker = harness.start("sentry_jobs", "hooked", "tagging", f"--concurrency={concurrency}")
    pid = harness.run(tasks.pid.job())

    def finish(spec: Any) -> str:
        return harness.wait(harness.submit(spec)).job_id

    first, second, raised = finish(job("tag", "first")), finish(job("tag", "second")), finish(job("def", "raise"))
    finish(job("def", "snooze"))
    cancelled = harness.submit_and_await_start(job("async", "wait"))
    harness.client.cancel(cancelled)
    harness.wait(cancelled)
    assert harness.run(tasks.pid.job()) == pid, "Sentry's thread is no leftover of the failed attempt"
    # The crash would take unsent events with it.
    until(lambda: len(sentry_events) >= 3)
    crashed = finish(job("def", "crash"))
    timed_out = finish(job("async", "wait", timeout=timedelta(milliseconds=50)))
    until(lambda: timed_out in [event["tags"]["job_id"] for event in sentry_events])
    worker.terminate()
    assert exit_status(worker) == 0

    by_job = {event["tags"]["job_id"]: event for event in sentry_events}
    assert len(sentry_events) == len(by_job)
    assert by_job.keys() == {first, second, raised, crashed, timed_out}
    assert by_job[second]["tags"] == {"job_id": second, "handler": "tag", "second": "yes"}
    # Old versions of Sentry also leave breadcrumbs for their own requests.
    breadcrumbs = [crumb for crumb in by_job[second]["breadcrumbs"]["values"] if crumb["type"] != "http"]
    assert [crumb["message"] for crumb in breadcrumbs] == ["second"]
    assert by_job[raised]["exception"]["values"][0]["type"] == "KeyError"


def test_the_manuals_recipe_gives_sentry_nothing_of_a_secret_payload(
    harness: Harness, sentry_events: list[Any]
) -> None:
    copy_examples(harness)
    harness.start("sentry_jobs", "hooked")
    raised = harness.submit(tasks.blab.job({"password": "open sesame"}, secret_payload=True))
    harness.wait(raised)
    late = job("hold", "open sesame", timeout=timedelta(milliseconds=50), kill_grace=timedelta(milliseconds=50))
    late["handler"]["secret_payload"] = True
    timed_out = harness.submit(late)
    until(lambda: timed_out in [event["tags"]["job_id"] for event in sentry_events])

    assert sentry_events[0]["tags"] == {"job_id": raised, "handler": "blab"}
    assert sentry_events[0]["exception"]["values"] == [{"type": "ValueError"}]
    assert "sesame" not in json.dumps(sentry_events)
