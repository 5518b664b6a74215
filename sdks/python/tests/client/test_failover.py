import json
import os
import signal
import socket
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from datetime import timedelta
from http.server import BaseHTTPRequestHandler, HTTPServer
from itertools import islice
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

import httpx
import pytest

from synod import errors
from synod.client import Client
from synod.client._http import Endpoint
from synod.client._request import Request
from synod.client._stamps import Stamps
from synod.models import JobSpec, NotKept
from synod.testing.cluster import LocalCluster

LATER: JobSpec = {"exec": {"command": "true"}, "delay": timedelta(hours=1)}


@contextmanager
def serve(handler: type[BaseHTTPRequestHandler]) -> Iterator[str]:
    with HTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


@pytest.fixture
def lossy_url(synod_cluster: LocalCluster) -> Iterator[str]:
    """A proxy that forwards every request, but hangs up instead of answering a POST."""

    class Proxy(BaseHTTPRequestHandler):
        def forward(self) -> httpx.Response:
            return httpx.request(
                self.command,
                synod_cluster.http_urls[0] + self.path,
                headers={name: value for name, value in self.headers.items() if name not in ("Host", "Prefer")},
                content=self.rfile.read(int(self.headers.get("Content-Length", 0))),
                timeout=None,
                trust_env=False,
            )

        def do_POST(self) -> None:
            self.forward()

        def do_GET(self) -> None:
            response = self.forward()
            self.send_response(response.status_code)
            self.end_headers()
            self.wfile.write(response.content)

    with serve(Proxy) as url:
        yield url


def test_a_lost_answer_creates_no_second_job(synod_cluster: LocalCluster, lossy_url: str, name: str) -> None:
    with Client([lossy_url, *synod_cluster.addresses]) as client:
        job_id = client.submit({**LATER, "queue": name})
        assert [job.job_id for job in client.list(queue=name)] == [job_id]


def test_a_sign_in_whose_code_a_failed_try_has_spent_reports_that_try() -> None:
    refusals = [(503, "OUTCOME_UNKNOWN", "the leader was lost")] + 2 * [(401, "CODE_REFUSED", "the code is used up")]

    class Coordinator(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            self.rfile.read(int(self.headers["Content-Length"]))
            status, code, detail = refusals.pop(0)
            self.send_response(status)
            self.end_headers()
            problem = {"type": "urn:synod:problem:x", "status": status, "code": code, "detail": detail}
            self.wfile.write(json.dumps(problem).encode())

    with serve(Coordinator) as url, Client(url) as client:
        with pytest.raises(errors.UnavailableError, match="the leader was lost"):
            client.sso.finish_sign_in("handle")
        with pytest.raises(errors.UnauthenticatedError, match="used up"):
            client.sso.finish_sign_in("handle")


def test_an_unanswered_recall_is_waited_for_on_the_same_coordinator_and_has_no_effect(
    lossy_url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    waits: list[str] = []
    monkeypatch.setattr(Stamps, "take", lambda _: "1")

    class Coordinator(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            self.rfile.read(int(self.headers["Content-Length"]))
            waits.append(self.headers["Prefer"])
            status, code = (503, "RECALL_UNANSWERED") if len(waits) < 3 else (403, "WRONG_QUEUE")
            self.send_response(status)
            self.end_headers()
            problem = {"type": "urn:synod:problem:x", "status": status, "code": code, "detail": code}
            self.wfile.write(json.dumps(problem).encode())

    with serve(Coordinator) as url, Client([url, lossy_url]) as client:
        with pytest.raises(errors.PermissionDeniedError) as caught:
            client.submit(LATER)
        assert not caught.value.may_have_taken_effect
    assert waits == ["wait=1", "wait=5", "wait=5"]


@pytest.mark.parametrize(("try_seconds", "wait"), [(1.0, 1), (1.4, 1), (29.99, 30)])
def test_a_coordinator_is_asked_to_give_up_before_the_try_does(try_seconds: float, wait: int) -> None:
    request = Request("POST", "/v1/jobs").build(Endpoint("http://c1", "c1", 80, "c1", "", None), "", try_seconds)
    assert f"Prefer: wait={wait}\r\n".encode() in request.data
    assert (request.receive_seconds or 0) > wait


def test_a_submission_in_doubt_reports_its_key(
    client: Client, lossy_url: str, name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    job: JobSpec = {**LATER, "queue": name}
    # Without a request for a stamp, the first try is sent however slow the machine is.
    stamp = client._calls.send(Request("GET", "/v1/cluster/stamp"))["stamp"]
    monkeypatch.setattr(Stamps, "take", lambda _: stamp)
    with Client(lossy_url, deadline=timedelta(seconds=1)) as lossy, pytest.raises(errors.UnavailableError) as caught:
        lossy.submit(job)
    assert caught.value.may_have_taken_effect
    assert str(caught.value.idempotency_key).startswith("synod-auto-")
    job_id = client.submit(job, idempotency_key=caught.value.idempotency_key)
    assert [job.job_id for job in client.list(queue=name)] == [job_id]


def test_a_silent_coordinator_is_left(synod_cluster: LocalCluster) -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent:
        url = f"http://127.0.0.1:{silent.getsockname()[1]}"
        with Client([url, *synod_cluster.addresses]) as client:
            assert client.get(client.submit(LATER)).state == "waiting"


def test_a_wrong_address_fails_even_calls_without_a_deadline() -> None:
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        url = f"http://127.0.0.1:{unused.getsockname()[1]}"
        client = Client(url, connect_deadline=timedelta(0))
        with pytest.raises(errors.UnavailableError, match=url) as caught:
            client.submit(LATER)
        assert (caught.value.may_have_taken_effect, caught.value.idempotency_key) == (False, None)
        with pytest.raises(errors.UnavailableError):
            client.wait("j1")
        with pytest.raises(errors.UnavailableError):
            next(client.events())


def test_calls_waits_and_streams_survive_the_leader_being_killed(tmp_path: Path) -> None:
    gate = tmp_path / "gate"
    script = f"echo before; until [ -e {gate} ]; do sleep 0.1; done; echo after"
    with LocalCluster(coordinators=3) as cluster:
        with Client(cluster.addresses) as client:
            # The status names no leader during an election.
            while not (leader := client.cluster_status().leader_id):
                time.sleep(0.02)
        position = int(leader.removeprefix("c")) - 1
        leader_first = cluster.addresses[position:] + cluster.addresses[:position]

        with (
            ThreadPoolExecutor(9) as threads,
            Client(leader_first, deadline=timedelta(minutes=2)) as client,
            client.events(queue="load", types=["jobSubmitted"]) as events,
        ):
            running = client.submit(
                {"exec": {"command": "sh", "args": ["-c", script]}, "lost_after": timedelta(minutes=2)}
            )
            wait = threads.submit(client.wait, running)
            logs = client.logs(running, follow=True)
            assert next(logs).data == b"before\n"

            submissions = threads.map(lambda _: client.submit({**LATER, "queue": "load"}), range(300))
            seen = [event.job_id for event in islice(events, 50)]
            os.kill(cluster.pids[leader], signal.SIGKILL)
            ids = sorted(submissions)
            seen += [event.job_id for event in islice(events, 250)]
            gate.touch()

            assert sorted(job.job_id for job in client.list(queue="load")) == ids
            assert sorted(seen) == ids
            assert b"".join(chunk.data for chunk in logs) == b"after\n"
            assert wait.result().state == "succeeded"


def test_a_list_that_is_too_long_for_one_response_is_read_in_pages() -> None:
    class Coordinator(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            query = parse_qs(urlsplit(self.path).query)
            body: dict[str, object]
            if "pageSize" not in query:
                body = {"type": "urn:synod:problem:", "status": 429, "code": "MESSAGE_TOO_LARGE", "detail": "Too long."}
            elif "pageToken" not in query:
                body = {"queues": [{"queue": "a"}], "nextPageToken": "a"}
            else:
                body = {"queues": [{"queue": "b"}], "nextPageToken": ""}
            self.send_response(200 if "queues" in body else 429)
            self.end_headers()
            self.wfile.write(json.dumps(body).encode())

    with serve(Coordinator) as url, Client(url) as client:
        assert [queue.queue for queue in client.queues.list()] == ["a", "b"]


def test_what_is_no_longer_kept_is_not_taken_for_nothing() -> None:
    class Coordinator(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            page = {"jobs": [], "nextPageToken": "", "notKept": {"setting": "historyJobs"}}
            step = {"jobId": "j1.load", "state": "succeeded", "attemptsNotKept": True}
            self.send_response(200)
            self.end_headers()
            self.wfile.write(json.dumps(page if urlsplit(self.path).path == "/v1/jobs" else step).encode())

    with serve(Coordinator) as url, Client(url) as client:
        notices: list[NotKept] = []
        assert list(client.list(on_not_kept=notices.append)) == []
        assert notices == [NotKept(setting="historyJobs")]
        with pytest.raises(errors.NotFoundError) as raised:
            client.result("j1.load")
        assert raised.value.reason == "JOB_UNKNOWN"
