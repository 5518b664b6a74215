"""Calls through a proxy that limits their rate, or that can't reach a coordinator."""

import asyncio
import json
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, ExitStack
from datetime import timedelta
from email.message import Message
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import freezegun
import pytest
import time_machine

from synod import errors
from synod._clock import monotonic_seconds
from synod.client import AsyncClient, Client
from synod.client._request import Request
from synod.models import JobSpec

Answer = tuple[int, dict[str, str], bytes]

JOB: JobSpec = {"exec": {"command": "true"}}
LONG = timedelta(seconds=200)
SHORT = timedelta(milliseconds=100)
SUCCESS: Answer = (200, {}, b'{"jobId": "j1", "state": "succeeded", "replayed": false}')
RUNNING: Answer = (200, {}, b'{"jobId": "j1", "state": "running"}')


def refusal(status: int, retry_after: str | None = None, body: bytes = b"<html>Sorry</html>") -> Answer:
    headers = {"Date": "Sun, 06 Nov 1994 08:00:00 GMT"}
    if retry_after is not None:
        headers["Retry-After"] = retry_after
    return status, headers, body


def problem(status: int, code: str, **fields: object) -> Answer:
    """A coordinator's refusal, which the proxy passes on."""
    body = {"type": "urn:synod:problem:x", "status": status, "code": code, "detail": "Refused.", **fields}
    return status, {}, json.dumps(body).encode()


def stamp(slot: int) -> Answer:
    return 200, {}, json.dumps({"stamp": str(slot)}).encode()


class Proxy(ThreadingHTTPServer):
    """Gives its answers in order, and repeats the last one. Requests for a stamp have a list of their own."""

    def __init__(self, answers: tuple[Answer, ...], stamps: Sequence[Answer]) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.answers = answers
        self.request_times: list[float] = []
        self.keys: set[str | None] = set()
        self.stamps = stamps
        self.stamp_requests = 0
        self.write_ids: set[str | None] = set()
        self.stamps_and_tries: list[tuple[str | None, str | None]] = []

    def answer_to(self, path: str, headers: Message) -> Answer:
        if path == "/v1/cluster/stamp":
            self.stamp_requests += 1
            return self.stamps[min(self.stamp_requests, len(self.stamps)) - 1]
        self.request_times.append(monotonic_seconds())
        self.keys.add(headers["Idempotency-Key"])
        self.write_ids.add(headers["Synod-Write-Id"])
        self.stamps_and_tries.append((headers["Synod-Write-Stamp"], headers["Synod-Write-Try"]))
        return self.answers[min(len(self.request_times), len(self.answers)) - 1]


class Handler(BaseHTTPRequestHandler):
    server: Proxy

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        status, headers, body = self.server.answer_to(self.path, self.headers)
        self.send_response_only(status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET


StartProxy = Callable[..., Proxy]
Call = Callable[..., Any]


@pytest.fixture
def start_proxy() -> Iterator[StartProxy]:
    with ExitStack() as stack:

        def start(*answers: Answer, stamps: Sequence[Answer] = (stamp(7),)) -> Proxy:
            proxy = stack.enter_context(Proxy(answers, stamps))
            threading.Thread(target=proxy.serve_forever, args=(0.01,)).start()
            stack.callback(proxy.shutdown)
            return proxy

        yield start


@pytest.fixture(params=["blocking", "asyncio"])
def call(request: pytest.FixtureRequest) -> Call:
    """Calls a function with a new client, and awaits its result if the client is for asyncio."""

    def call_blocking(address: str, function: Callable[[Any], Any], deadline: timedelta = LONG) -> Any:
        with Client(address, deadline=deadline) as client:
            return function(client)

    async def call_async(address: str, function: Callable[[Any], Any], deadline: timedelta = LONG) -> Any:
        async with AsyncClient(address, deadline=deadline) as client:
            return await function(client)

    if request.param == "blocking":
        return call_blocking
    return lambda *args, **kwargs: asyncio.run(call_async(*args, **kwargs))


def test_a_submission_outlasts_a_proxys_temporary_errors_with_one_key(start_proxy: StartProxy, call: Call) -> None:
    rate_limit_as_json = refusal(429, body=b'{"type": "about:blank", "status": 429}')
    proxy = start_proxy(refusal(429), rate_limit_as_json, refusal(408), refusal(502), refusal(504), SUCCESS)
    assert call(proxy.url, lambda client: client.submit(JOB)) == "j1"
    assert (len(proxy.request_times), len(proxy.keys)) == (6, 1)


@pytest.mark.parametrize("answer", [refusal(429, "1"), refusal(503, "Sun, 06 Nov 1994 08:00:01 GMT")])
def test_a_retry_waits_as_long_as_the_proxy_asks(start_proxy: StartProxy, answer: Answer) -> None:
    proxy = start_proxy(answer, SUCCESS)
    with Client(proxy.url, deadline=LONG) as client:
        client.get("j1")
    first, second = proxy.request_times
    assert second - first >= 1


@pytest.mark.parametrize("retry_after", ["0", "-5", "soon", "²", "Sun, 06 Nov 1994 07:00:00 GMT"])
def test_a_malformed_or_past_retry_after_leaves_the_usual_pause(start_proxy: StartProxy, retry_after: str) -> None:
    with Client(start_proxy(refusal(429, retry_after), SUCCESS).url, deadline=LONG) as client:
        assert client.get("j1").state == "succeeded"


@pytest.mark.parametrize(
    ("retry_after", "seconds"),
    [("3600", 3600), ("Sun, 06 Nov 1994 09:00:00 GMT", 3600), ("Sun Nov  6 09:00:00 1994", 3600), ("9" * 30, 86_400)],
)
def test_a_call_fails_at_once_if_the_proxy_asks_to_wait_past_its_deadline(
    start_proxy: StartProxy, call: Call, retry_after: str, seconds: int
) -> None:
    proxy = start_proxy(refusal(429, retry_after))
    with pytest.raises(errors.ResourceExhaustedError, match=f"429.*limited the rate.*wait {seconds} s") as caught:
        call(proxy.url, lambda client: client.submit(JOB))
    assert (caught.value.retry_after, caught.value.idempotency_key) == (timedelta(seconds=seconds), None)
    assert len(proxy.request_times) == 1


def test_one_proxys_retry_after_does_not_delay_the_other_addresses(start_proxy: StartProxy, call: Call) -> None:
    closed, recovering = start_proxy(refusal(503, "3600")), start_proxy(refusal(502), refusal(502), SUCCESS)
    call(f"{closed.url},{recovering.url}", lambda client: client.get("j1"))
    assert (len(closed.request_times), len(recovering.request_times)) == (1, 3)


def test_a_stream_is_opened_again_after_a_rate_limit(start_proxy: StartProxy) -> None:
    proxy = start_proxy(refusal(429), (200, {"Content-Type": "text/event-stream"}, b"event: end\ndata: {}\n\n"))
    with Client(proxy.url) as client:
        assert list(client.events()) == []


def test_a_wait_that_a_proxy_holds_up_ends_with_its_timeout(start_proxy: StartProxy, call: Call) -> None:
    proxy = start_proxy(refusal(429, "3600"))
    with pytest.raises(errors.WaitTimeoutError):
        call(proxy.url, lambda client: client.wait("j1", timeout=SHORT))


ONCE = Request("POST", "/", is_repeatable=False, min_try_seconds=LONG.total_seconds())


def test_a_call_that_must_not_happen_twice_is_repeated_after_a_rate_limit(start_proxy: StartProxy, call: Call) -> None:
    assert call(start_proxy(refusal(429), SUCCESS).url, lambda client: client._calls.send(ONCE))["jobId"] == "j1"


def test_the_unknown_outcome_of_a_call_that_must_not_happen_twice_has_a_reason_of_its_own(
    start_proxy: StartProxy, call: Call
) -> None:
    proxy = start_proxy(refusal(504), problem(410, "WRITE_EXPIRED"))
    with pytest.raises(errors.UnavailableError) as caught:
        call(proxy.url, lambda client: client._calls.send(ONCE))
    assert (caught.value.reason, caught.value.may_have_taken_effect) == ("OUTCOME_UNKNOWN", True)


LOST = refusal(504)
NO_LEADER = problem(503, "NO_LEADER")
EXPIRED = problem(410, "WRITE_EXPIRED")


@pytest.fixture
def lasting_stamps(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("synod.client._stamps._FRESH_FOR_SECONDS", LONG.total_seconds())


def test_a_writes_try_number_rises_and_its_stamp_stays_after_a_try_that_may_have_taken_effect(
    start_proxy: StartProxy, call: Call, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("synod.client._stamps._FRESH_FOR_SECONDS", 0)
    proxy = start_proxy(NO_LEADER, LOST, NO_LEADER, LOST, SUCCESS, stamps=[LOST, stamp(7), stamp(8), stamp(9)])
    call(proxy.url, lambda client: client.queues.pause("mail"))
    assert proxy.stamps_and_tries == [("7", "1"), ("8", "1"), ("8", "2"), ("8", "2"), ("8", "3")]
    assert len(proxy.write_ids) == 1


@pytest.mark.usefixtures("lasting_stamps")
def test_writes_share_a_stamp_but_no_id_and_reads_have_neither(start_proxy: StartProxy) -> None:
    proxy = start_proxy(SUCCESS)
    with Client(proxy.url, deadline=LONG) as client:
        client.get("j1")
        client.submit(JOB)
        client.cancel("j1")
    assert proxy.stamps_and_tries == [(None, None), ("7", "1"), ("7", "1")]
    assert (proxy.stamp_requests, len(proxy.write_ids - {None})) == (1, 2)


@pytest.mark.usefixtures("lasting_stamps")
def test_a_burst_of_writes_renews_its_stamp(start_proxy: StartProxy, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("synod.client._stamps._FRESH_FOR_WRITES", 2)
    proxy = start_proxy(SUCCESS, stamps=[stamp(7), stamp(8)])
    with Client(proxy.url, deadline=LONG) as client:
        for _ in range(3):
            client.cancel("j1")
    assert proxy.stamps_and_tries == [("7", "1"), ("7", "1"), ("8", "1")]


def test_a_cluster_without_a_route_is_asked_to_upgrade_and_gets_no_write(start_proxy: StartProxy, call: Call) -> None:
    proxy = start_proxy(problem(404, "PATH_UNKNOWN"), stamps=[problem(404, "PATH_UNKNOWN")])
    with pytest.raises(errors.ConflictError, match="upgrade") as caught:
        call(proxy.url, lambda client: client.cancel("j1"))
    assert (caught.value.reason, proxy.request_times) == ("FEATURE_LEVEL_TOO_LOW", [])
    with pytest.raises(errors.ConflictError, match="upgrade"):
        call(proxy.url, lambda client: client.queues.get_key("mail", "acme"))


def test_a_write_waits_while_a_new_cluster_still_gives_the_stamp_0(start_proxy: StartProxy, call: Call) -> None:
    proxy = start_proxy(SUCCESS, stamps=[stamp(0), stamp(7)])
    assert call(proxy.url, lambda client: client.submit(JOB)) == "j1"
    assert proxy.stamps_and_tries == [("7", "1")]


def test_a_write_whose_stamp_never_came_has_had_no_effect(start_proxy: StartProxy, call: Call) -> None:
    proxy = start_proxy(SUCCESS, stamps=[LOST])
    with pytest.raises(errors.UnavailableError) as caught:
        call(proxy.url, lambda client: client.submit(JOB), deadline=SHORT)
    assert (caught.value.may_have_taken_effect, caught.value.idempotency_key, proxy.request_times) == (False, None, [])


@pytest.mark.usefixtures("lasting_stamps")
def test_an_expired_stamp_is_replaced_if_no_try_is_in_doubt(start_proxy: StartProxy, call: Call) -> None:
    proxy = start_proxy(EXPIRED, SUCCESS, stamps=[stamp(7), stamp(8)])
    assert call(proxy.url, lambda client: client.submit(JOB)) == "j1"
    assert proxy.stamps_and_tries == [("7", "1"), ("8", "1")]


NEVER = refusal(429, "3600")
"""Ends a call at once, as its deadline would later."""


@pytest.mark.parametrize(
    ("answers", "error_type", "is_unknown"),
    [
        ([LOST, problem(409, "REVISION_MISMATCH")], errors.ConflictError, False),
        ([LOST, problem(429, "QUEUE_CAP_REACHED")], errors.ResourceExhaustedError, False),
        ([problem(401, "TOKEN_INVALID")], errors.UnauthenticatedError, False),
        ([LOST, problem(401, "TOKEN_INVALID")], errors.UnauthenticatedError, True),
        ([LOST, problem(429, "OVERLOADED")], errors.ResourceExhaustedError, True),
        ([LOST, NO_LEADER, NEVER], errors.ResourceExhaustedError, True),
        ([LOST, refusal(400)], errors.InvalidArgumentError, True),
        ([LOST, problem(429, "TOO_MANY_JOBS", retryAfterMs=1), NEVER], errors.ResourceExhaustedError, False),
        ([problem(429, "TOO_MANY_JOBS", retryAfterMs=1), LOST, NEVER], errors.ResourceExhaustedError, True),
        ([LOST, EXPIRED], errors.UnavailableError, True),
        ([LOST, problem(410, "WRITE_ANSWER_UNKNOWN")], errors.UnavailableError, True),
    ],
)
def test_an_error_says_whether_its_write_may_have_taken_effect(
    start_proxy: StartProxy, answers: list[Answer], error_type: type[errors.SynodError], is_unknown: bool
) -> None:
    proxy = start_proxy(*answers, SUCCESS)
    with Client(proxy.url, deadline=LONG) as client, pytest.raises(error_type) as caught:
        client.submit(JOB, idempotency_key="key")
    assert caught.value.may_have_taken_effect == is_unknown
    assert caught.value.idempotency_key == ("key" if is_unknown else None)


@pytest.mark.parametrize("status", [302, 403, 404, 501])
def test_other_answers_of_a_proxy_are_final(start_proxy: StartProxy, status: int) -> None:
    proxy = start_proxy(refusal(status), SUCCESS)
    with Client(proxy.url) as client, pytest.raises(errors.SynodError, match="check the address") as caught:
        client.get("j1")
    assert not isinstance(caught.value, errors.NotFoundError)


@pytest.fixture(params=["freezegun", "time-machine"])
def frozen_time(request: pytest.FixtureRequest) -> AbstractContextManager[object]:
    # Without `real_asyncio`, freezegun stops the timers of asyncio itself.
    if request.param == "freezegun":
        return freezegun.freeze_time("2020-01-01", real_asyncio=True)
    return time_machine.travel(0, tick=False)


def test_waits_and_retries_end_while_a_test_has_frozen_time(
    start_proxy: StartProxy, call: Call, frozen_time: AbstractContextManager[object]
) -> None:
    running = start_proxy(RUNNING).url
    with frozen_time:
        with pytest.raises(errors.WaitTimeoutError):
            call(running, lambda client: client.wait("j1", timeout=SHORT))
        with pytest.raises(errors.WaitTimeoutError):
            call(running, lambda client: client.result("j1", timeout=SHORT))
        with pytest.raises(errors.UnavailableError):
            call(start_proxy(refusal(502)).url, lambda client: client.get("j1"), deadline=SHORT)


def test_a_wait_ends_although_freezegun_has_stopped_the_timers_of_asyncio(start_proxy: StartProxy, call: Call) -> None:
    url = start_proxy(RUNNING).url
    with freezegun.freeze_time("2020-01-01"), pytest.raises(errors.WaitTimeoutError):
        call(url, lambda client: client.wait("j1", timeout=SHORT))


def test_moving_frozen_time_forward_does_not_end_a_call(start_proxy: StartProxy) -> None:
    url = start_proxy(refusal(502), SUCCESS).url
    with freezegun.freeze_time("2020-01-01", auto_tick_seconds=3600), Client(url, deadline=LONG) as client:
        assert client.get("j1").state == "succeeded"
