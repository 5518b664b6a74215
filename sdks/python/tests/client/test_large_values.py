"""Large payloads and results, against servers that stand in for coordinators."""

import asyncio
import base64
import hashlib
import inspect
import json
import pickle
import re
import threading
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import ExitStack
from datetime import timedelta
from functools import partial
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest

import synod
from synod.client._schema import FIELDS
from synod.client._surplus_payloads import pick_surplus
from synod.models import JobSpec, ValueRef

PAYLOAD = b'"' + b"x" * 300_000 + b'"'
SHA256 = hashlib.sha256(PAYLOAD).hexdigest()
REF: ValueRef = {"sha256": SHA256, "size_bytes": len(PAYLOAD)}
REF_JSON = {"sha256": SHA256, "sizeBytes": str(len(PAYLOAD))}
LARGE: JobSpec = {"handler": {"handler": "echo", "payload": PAYLOAD}}
SMALL: JobSpec = {"handler": {"handler": "echo"}}
FINISHED = {"jobId": "j1", "state": "succeeded", "attempts": [{"state": "succeeded", "resultRef": REF_JSON}]}
MEDIUM: JobSpec = {"handler": {"handler": "echo", "payload": PAYLOAD[:1000]}}
TOO_LARGE = {
    "type": "urn:synod:problem:x",
    "status": 400,
    "code": "INVALID_REQUEST",
    "detail": "Submit them in parts.",
    "violations": [{"field": "jobs", "description": "are too large", "reason": "JOBS_TOO_LARGE"}],
}
ANY_ANSWER = {"jobId": "j1", "jobIds": ["j1", "j2"], "replayed": False, "jobs": [], "changes": []}


class Coordinator(ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.uploads: list[bytes] = []
        self.upload_barrier = threading.Barrier(1)
        self.batches: list[list[bytes]] = []
        self.batch_refusal: tuple[int, str] | None = None
        self.bodies: list[str] = []
        self.answer_changes: dict[str, Any] = {}
        self.job: dict[str, Any] = FINISHED
        self.value = PAYLOAD
        self.breaks_off = False
        self.refuses_inline_payloads = False
        self.refusal: tuple[int, str] | None = None
        """The status and the code with which uploads and downloads fail."""


class Handler(BaseHTTPRequestHandler):
    server: Coordinator

    def do_GET(self) -> None:
        if self.path == "/v1/cluster/stamp":
            self.answer({"stamp": "1"})
        elif "/values/" not in self.path:
            is_list = self.path.partition("?")[0] == "/v1/jobs"
            self.answer({"jobs": [self.server.job], "nextPageToken": ""} if is_list else self.server.job)
        elif self.server.refusal:
            self.refuse(*self.server.refusal)
        else:
            value = self.server.value
            self.send_response_only(200)
            self.send_header("Content-Length", str(len(value)))
            self.end_headers()
            self.wfile.write(value[:100_000] if self.server.breaks_off else value)

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.path == "/v1/values:batch":
            self.store_batch(json.loads(body)["values"])
        elif self.path != "/v1/values":
            self.server.bodies.append(body.decode())
            if self.server.refuses_inline_payloads and b'"payload"' in body:
                self.answer(TOO_LARGE, 400)
            else:
                self.answer({**ANY_ANSWER, **self.server.answer_changes})
        elif self.server.refusal:
            self.refuse(*self.server.refusal)
        else:
            self.server.upload_barrier.wait()
            self.server.uploads.append(body)
            self.answer({"sha256": hashlib.sha256(body).hexdigest(), "sizeBytes": str(len(body))})

    do_PUT = do_POST

    def store_batch(self, values: list[str]) -> None:
        if refusal := self.server.batch_refusal or self.server.refusal:
            self.refuse(*refusal)
        else:
            self.server.batches.append([base64.b64decode(value) for value in values])
            self.answer({})

    def refuse(self, status: int, code: str) -> None:
        detail = "Start it with --value-store." if code == "NO_VALUE_STORE" else "Refused."
        self.answer({"type": "urn:synod:problem:x", "status": status, "code": code, "detail": detail}, status)

    def answer(self, body: object, status: int = 200) -> None:
        self.send_response_only(status)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())


@pytest.fixture
def coordinators() -> Iterator[list[Coordinator]]:
    with ExitStack() as stack:
        servers = [stack.enter_context(Coordinator()) for _ in range(2)]
        for server in servers:
            threading.Thread(target=server.serve_forever, args=(0.01,)).start()
            stack.callback(server.shutdown)
        yield servers


Call = Callable[..., Any]


@pytest.fixture(params=["blocking", "asyncio"])
def call(request: pytest.FixtureRequest, coordinators: list[Coordinator]) -> Call:
    """Calls a function with a new client. An iterator's items are returned as a list."""
    urls = [server.url for server in coordinators]

    async def call_async(function: Call, deadline: timedelta) -> Any:
        async with synod.AsyncClient(urls, deadline=deadline) as client:
            outcome = function(client)
            return [item async for item in outcome] if isinstance(outcome, AsyncIterator) else await outcome

    def call(function: Call, deadline: timedelta = timedelta(minutes=2)) -> Any:
        if request.param == "asyncio":
            return asyncio.run(call_async(function, deadline))
        with synod.Client(urls, deadline=deadline) as client:
            outcome = function(client)
            return list(outcome) if isinstance(outcome, Iterator) else outcome

    return call


UPLOADING: dict[str, Call] = {
    "submit": lambda client, job=LARGE: client.submit({**SMALL, "on_failure": job}),
    "submit_many": lambda client, job=LARGE: client.submit_many([job, synod.group([job, job], then=job)]),
    "run": lambda client, job=LARGE: client.run(synod.Workflow(on_failure=job).step("a", job)),
    "retry": lambda client, job=LARGE: client.retry("j1", spec=job),
    "send": lambda client, job=LARGE: client.send({**job, "unique_key": "k"}, "topic"),
    "schedules.set": lambda client, job=LARGE: client.schedules.set("s", cron="@daily", job=job),
    "definitions.apply": lambda client, job=LARGE: client.definitions.apply({"name": "s", "schedule": {"job": job}}),
}
HASHING: dict[str, Call] = {
    "plan": lambda client, job=LARGE: client.plan([job]),
    "retry": lambda client, job=LARGE: client.retry("j1", spec=job, dry_run=True),
    "definitions.plan": lambda client, job=LARGE: client.definitions.plan([{"name": "s", "schedule": {"job": job}}]),
}


@pytest.mark.parametrize(("ways", "uploads"), [(UPLOADING, [PAYLOAD]), (HASHING, [])], ids=["writes", "dry runs"])
def test_every_request_names_a_large_payload_by_its_hash_and_only_a_write_uploads_it_once(
    call: Call, coordinators: list[Coordinator], ways: dict[str, Call], uploads: list[bytes]
) -> None:
    server = coordinators[0]
    for name, way in ways.items():
        server.uploads.clear()
        server.bodies.clear()
        call(way)
        [body] = server.bodies
        assert server.uploads == uploads, name
        assert f'"payloadRef":{json.dumps(REF_JSON, separators=(",", ":"))}' in body, name
        assert '"payload"' not in body, name


def test_the_ways_out_that_are_tested_are_all_methods_that_can_take_a_job() -> None:
    holders = {"JobSpec"}
    while more := {name for name, fields in FIELDS.items() if {it.kind for it in fields.values()} & holders} - holders:
        holders |= more
    client = synod.Client("127.0.0.1:7401")
    parts = {f"{name}.": part for name, part in vars(client).items() if not name.startswith("_")}
    takers = {
        prefix + name
        for prefix, part in {"": client, **parts}.items()
        for name, method in inspect.getmembers(part, inspect.ismethod)
        for parameter in inspect.signature(method).parameters.values()
        if not name.startswith("_") and holders & set(re.findall(r"\w+", str(parameter.annotation)))
    }
    assert takers == {*UPLOADING, *HASHING}


def test_a_payload_at_the_inline_limit_is_not_uploaded(call: Call, coordinators: list[Coordinator]) -> None:
    call(lambda client: client.submit({"handler": {"handler": "echo", "payload": bytes(256 * 1024)}}))
    assert coordinators[0].uploads == []


@pytest.mark.parametrize(
    ("size_bytes", "is_secret", "text"), [(300_000, True, "secret"), (2**26 + 1, False, "67108864")]
)
def test_a_large_secret_payload_and_one_beyond_the_limit_are_refused_before_anything_is_sent(
    call: Call, coordinators: list[Coordinator], size_bytes: int, is_secret: bool, text: str
) -> None:
    job: JobSpec = {"handler": {"handler": "echo", "payload": bytes(size_bytes), "secret_payload": is_secret}}
    with pytest.raises(synod.InvalidArgumentError, match=text):
        call(lambda client: client.submit_many([LARGE, job]))
    assert (coordinators[0].uploads, coordinators[0].bodies) == ([], [])


def test_the_refusal_of_a_cluster_without_a_store_names_the_option(call: Call, coordinators: list[Coordinator]) -> None:
    coordinators[0].refusal = (409, "NO_VALUE_STORE")
    with pytest.raises(synod.InvalidArgumentError, match="--value-store"):
        call(lambda client: client.submit(LARGE))
    assert coordinators[0].bodies == []


def test_a_transfer_moves_on_from_a_coordinator_that_cannot_use_the_store(
    call: Call, coordinators: list[Coordinator]
) -> None:
    coordinators[0].refusal = (503, "VALUE_STORE_UNAVAILABLE")
    assert call(lambda client: client.upload_value(PAYLOAD)) == REF
    assert call(lambda client: client.result("j1")) == json.loads(PAYLOAD)


def test_a_download_that_breaks_off_goes_on_elsewhere_without_repeating_a_byte(
    call: Call, coordinators: list[Coordinator]
) -> None:
    coordinators[0].breaks_off = True
    assert b"".join(call(lambda client: client.download_value(REF, schedule_id="s"))) == PAYLOAD


def test_a_wait_without_a_timeout_gives_up_on_a_download_that_always_breaks_off(
    call: Call, coordinators: list[Coordinator]
) -> None:
    for server in coordinators:
        server.breaks_off = True
    with pytest.raises(synod.UnavailableError, match="keeps breaking off"):
        call(lambda client: client.result("j1"))


def test_get_and_wait_load_a_stored_result_and_a_listed_job_refuses_to_show_it(call: Call) -> None:
    assert call(lambda client: client.get("j1")).attempts[-1].result == PAYLOAD
    assert call(lambda client: client.wait("j1")).attempts[-1].result == PAYLOAD
    [listed] = call(lambda client: client.list())
    assert SHA256 in repr(listed)
    assert pickle.loads(pickle.dumps(listed)) == listed
    with pytest.raises(synod.ConflictError) as caught:
        _ = listed.attempts[-1].result
    assert caught.value.reason == "VALUE_NOT_LOADED"


@pytest.mark.parametrize(
    ("fault", "error_type", "reason"),
    [
        ({"value": PAYLOAD.upper()}, synod.DataLossError, "VALUE_DAMAGED"),
        ({"refusal": (500, "VALUE_MISSING")}, synod.DataLossError, "VALUE_MISSING"),
        ({"refusal": (503, "VALUE_STORE_UNAVAILABLE")}, synod.UnavailableError, "VALUE_STORE_UNAVAILABLE"),
        (
            {"job": {**FINISHED, "attempts": [{"resultRef": {**REF_JSON, "expired": True}}]}},
            synod.NotFoundError,
            "VALUE_EXPIRED",
        ),
    ],
)
def test_get_returns_a_job_whose_result_cannot_be_had_and_reading_that_raises_the_cause(
    call: Call, coordinators: list[Coordinator], fault: dict[str, Any], error_type: type[synod.SynodError], reason: str
) -> None:
    for server in coordinators:
        vars(server).update(fault)
    job = call(lambda client: client.get("j1"), timedelta(seconds=2))
    assert job.state == "succeeded"
    with pytest.raises(error_type, match="result of job j1") as caught:
        _ = job.attempts[-1].result
    assert caught.value.reason == reason


@pytest.mark.parametrize(("ways", "uploads"), [(UPLOADING, 1), (HASHING, 0)], ids=["writes", "dry runs"])
def test_every_request_is_sent_again_with_references_if_it_is_refused_for_its_size(
    call: Call, coordinators: list[Coordinator], ways: dict[str, Call], uploads: int
) -> None:
    for server in coordinators:
        server.refuses_inline_payloads = True
    for way in ways.values():
        call(partial(way, job=MEDIUM))
    assert sum(len(server.bodies) for server in coordinators) == 2 * len(ways)
    assert [data for server in coordinators for data in server.uploads] == [PAYLOAD[:1000]] * uploads * len(ways)


def submit_distinct(call: Call, coordinator: Coordinator, count: int, size_bytes: int) -> list[bytes]:
    """Submits jobs to a coordinator that takes no inline payloads, and returns their payloads."""
    coordinator.refuses_inline_payloads = True
    coordinator.answer_changes = {"jobIds": [f"j{number}" for number in range(count)]}
    payloads = [number.to_bytes(size_bytes, "big") for number in range(count)]
    call(lambda client: client.submit_many([{"handler": {"handler": "echo", "payload": it}} for it in payloads]))
    return payloads


@pytest.mark.parametrize(
    ("count", "size_bytes", "batch_sizes", "singles"),
    [(600, 100, [256, 256, 88], 0), (257, 100, [256], 1), (10, 128 * 1024, [4, 4, 2], 0)],
)
def test_the_small_payloads_of_a_refused_submission_are_uploaded_in_batches_and_it_is_sent_again_whole(
    call: Call, coordinators: list[Coordinator], count: int, size_bytes: int, batch_sizes: list[int], singles: int
) -> None:
    coordinator = coordinators[0]
    payloads = submit_distinct(call, coordinator, count, size_bytes)
    assert sorted(map(len, coordinator.batches), reverse=True) == batch_sizes
    assert len(coordinator.uploads) == singles
    assert sorted([*coordinator.uploads, *(it for batch in coordinator.batches for it in batch)]) == payloads
    assert {len(json.loads(body)["jobs"]) for body in coordinator.bodies} == {count}


def test_a_proxy_that_takes_no_batch_gets_single_payloads_at_the_same_time(
    call: Call, coordinators: list[Coordinator]
) -> None:
    coordinator = coordinators[0]
    coordinator.batch_refusal = (413, "REQUEST_TOO_LARGE")
    coordinator.upload_barrier = threading.Barrier(2, timeout=60)
    payloads = submit_distinct(call, coordinator, 2, 1000)
    assert sorted(coordinator.uploads) == payloads


def test_a_batch_for_which_the_store_has_no_room_fails_the_submission_which_is_not_sent_again(
    call: Call, coordinators: list[Coordinator]
) -> None:
    coordinator = coordinators[0]
    coordinator.batch_refusal = (409, "VALUE_BUDGET_EXCEEDED")
    with pytest.raises(synod.ConflictError, match="need the value store"):
        submit_distinct(call, coordinator, 2, 1000)
    assert (len(coordinator.bodies), coordinator.uploads) == (1, [])


def test_without_a_store_a_refusal_for_size_names_the_option_unless_the_payloads_are_secret(
    call: Call, coordinators: list[Coordinator]
) -> None:
    for server in coordinators:
        server.refuses_inline_payloads = True
        server.refusal = (409, "NO_VALUE_STORE")
    with pytest.raises(synod.InvalidArgumentError, match=r"in parts.*--value-store"):
        call(lambda client: client.submit_many([MEDIUM]))
    with pytest.raises(synod.InvalidArgumentError, match=r"in parts\.$"):
        call(lambda client: client.submit_many([{"handler": {**MEDIUM["handler"], "secret_payload": True}}]))


@pytest.mark.parametrize(
    ("kib", "picked"),
    [([200, 250, 250, 250, 256, 250, 250, 250, 250, 250], [4, 1]), ([200, 1, 200], [0]), ([1, 255], [1, 0]), ([], [])],
)
def test_the_same_payloads_go_to_the_store_as_in_the_typescript_library(kib: list[int], picked: list[int]) -> None:
    assert pick_surplus([size * 1024 for size in kib]) == picked
