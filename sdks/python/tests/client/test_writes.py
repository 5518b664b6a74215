"""A write takes effect at most once, and never after its answer, on a cluster of three coordinators."""

import http.client
import os
import signal
import threading
import time
import uuid
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from datetime import timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlsplit

import pytest

from synod import errors
from synod.client import Client
from synod.models import JobSpec
from synod.testing.cluster import LocalCluster

JOB: JobSpec = {"exec": {"command": "true"}}
DEADLINE = timedelta(minutes=4)


class Relay(ThreadingHTTPServer):
    """Passes the first write to one coordinator and never returns its answer. All other requests go to `url`.

    The first coordinator isn't told when the client gives up, so it can't drop the write for that reason.
    """

    def __init__(self, url: str, first_write_url: str) -> None:
        super().__init__(("127.0.0.1", 0), RelayHandler)
        self.url = url
        self.first_write_urls = [first_write_url]
        self.first_write_answered = threading.Event()


class RelayHandler(BaseHTTPRequestHandler):
    server: Relay

    def do_GET(self) -> None:
        status, body = self.forward(self.server.url)
        with suppress(ConnectionError):
            self.send_response_only(status)
            self.end_headers()
            self.wfile.write(body)

    def do_POST(self) -> None:
        try:
            url = self.server.first_write_urls.pop()
        except IndexError:
            self.do_GET()
        else:
            self.forward(url)
            self.server.first_write_answered.set()

    do_PUT = do_PATCH = do_DELETE = do_POST

    def forward(self, url: str) -> tuple[int, bytes]:
        headers = {name: value for name, value in self.headers.items() if name not in ("Host", "Prefer")}
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        connection = http.client.HTTPConnection(urlsplit(url).netloc)
        try:
            connection.request(self.command, self.path, body, headers)
            response = connection.getresponse()
            return response.status, response.read()
        finally:
            connection.close()


@contextmanager
def relayed_client(url: str, first_write_url: str) -> Iterator[tuple[Client, Relay]]:
    with Relay(url, first_write_url) as relay:
        threading.Thread(target=relay.serve_forever, args=(0.01,)).start()
        try:
            with Client(f"http://127.0.0.1:{relay.server_port}", deadline=DEADLINE) as client:
                yield client, relay
        finally:
            relay.shutdown()


@pytest.fixture(scope="module")
def cluster() -> Iterator[LocalCluster]:
    # A client sends a local cluster's token to no relay, so this cluster is open.
    with LocalCluster(coordinators=3, agents=0, args=["--access", "open"]) as cluster:
        yield cluster


@pytest.fixture
def client(cluster: LocalCluster) -> Iterator[Client]:
    with Client(cluster.addresses, deadline=DEADLINE) as client:
        wait_for_leader(client)
        yield client


def wait_for_leader(client: Client) -> str:
    """Also waits for the highest feature level, which a new cluster reaches a moment after its start."""
    while True:
        status = client.cluster_status()
        if status.leader_id and all(member.feature_level == member.max_feature_level for member in status.members):
            return status.leader_id
        time.sleep(0.02)


@pytest.fixture
def lossy(cluster: LocalCluster) -> Iterator[Client]:
    """A client whose first write takes effect, but loses its answer."""
    with relayed_client(cluster.http_urls[1], cluster.http_urls[0]) as (client, _):
        yield client


def test_a_cancellation_whose_answer_is_lost_gets_the_first_answer(client: Client, lossy: Client) -> None:
    assert not lossy.cancel(client.submit(JOB)).already_final


def test_a_retry_whose_answer_is_lost_gets_the_first_answer(client: Client, lossy: Client) -> None:
    job_id = client.submit(JOB)
    client.cancel(job_id)
    assert lossy.retry(job_id).revision > 0
    assert client.get(job_id).state == "ready"


def test_a_deletion_whose_answer_is_lost_succeeds(client: Client, lossy: Client) -> None:
    job_id = client.submit(JOB)
    client.cancel(job_id)
    lossy.delete(job_id, immediate=True)
    with pytest.raises(errors.NotFoundError):
        client.get(job_id)


def test_a_trigger_whose_answer_is_lost_fires_once(client: Client, lossy: Client, name: str) -> None:
    client.schedules.set(name, overlap="allowAll", job=JOB)
    job_id = lossy.schedules.trigger(name).job_id
    assert [job.job_id for job in client.list(schedule=name)] == [job_id]


def test_a_generated_webhook_key_survives_a_lost_answer(client: Client, lossy: Client, name: str) -> None:
    key = lossy.schedules.set(name, webhook={"verify": "github"}, job=JOB).webhook_key
    assert key
    assert client.schedules.set(name, webhook={"verify": "github", "key": key}, job=JOB).change == "unchanged"


def test_a_bulk_action_whose_answer_is_lost_reports_its_jobs(client: Client, lossy: Client, name: str) -> None:
    job_id = client.submit({**JOB, "queue": name})
    assert list(lossy.cancel_many(queue=name).job_ids) == [job_id]
    assert client.get(job_id).state == "cancelled"


Check = Callable[[], bool]
"""Whether the state is still as the last answered write has left it."""


def pause_and_resume(client: Client, relayed: Client, name: str) -> Check:
    client.queues.set(name, max_running=1)
    relayed.queues.pause(name)
    relayed.queues.resume(name)
    return lambda: not client.queues.get(name).paused


def change_twice(client: Client, relayed: Client, name: str) -> Check:
    job_id = client.submit(JOB)
    relayed.change(job_id, priority=1)
    relayed.change(job_id, priority=2)
    return lambda: client.get(job_id).spec["priority"] == 2


def retry_and_cancel(client: Client, relayed: Client, name: str) -> Check:
    job_id = client.submit(JOB)
    client.cancel(job_id)
    relayed.retry(job_id)
    relayed.cancel(job_id)
    return lambda: client.get(job_id).state == "cancelled"


def trigger(client: Client, relayed: Client, name: str) -> Check:
    client.schedules.set(name, overlap="allowAll", job=JOB)
    relayed.schedules.trigger(name)
    return lambda: client.count(schedule=name).total == 1


def submit_to_full_queue_and_raise_its_cap(client: Client, relayed: Client, name: str) -> Check:
    client.queues.set(name, max_unfinished=1)
    client.submit({**JOB, "queue": name})
    with pytest.raises(errors.ResourceExhaustedError) as caught:
        relayed.submit({**JOB, "queue": name})
    assert (caught.value.may_have_taken_effect, caught.value.idempotency_key) == (False, None)
    relayed.queues.set(name, max_unfinished=10)
    return lambda: client.count(queue=name).total == 1


SCENARIOS = [pause_and_resume, change_twice, retry_and_cancel, trigger, submit_to_full_queue_and_raise_its_cap]


@contextmanager
def frozen(pid: int) -> Iterator[None]:
    os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(pid, signal.SIGCONT)


@pytest.mark.parametrize("role", ["follower", "leader"])
def test_a_frozen_coordinator_that_wakes_undoes_and_doubles_nothing(
    cluster: LocalCluster, client: Client, role: str
) -> None:
    urls = {f"c{number}": url for number, url in enumerate(cluster.http_urls, start=1)}
    leader = wait_for_leader(client)
    follower, other_follower = (node for node in urls if node != leader)
    sleeper = leader if role == "leader" else follower

    with ExitStack() as stack:
        direct = stack.enter_context(Client(urls[other_follower], deadline=DEADLINE))
        relayed = [stack.enter_context(relayed_client(urls[other_follower], urls[sleeper])) for _ in SCENARIOS]
        with frozen(cluster.pids[sleeper]), ThreadPoolExecutor(len(SCENARIOS)) as threads:
            checks = {
                scenario.__name__: threads.submit(scenario, direct, through_relay, f"test-{uuid.uuid4().hex}")
                for scenario, (through_relay, _) in zip(SCENARIOS, relayed, strict=True)
            }
        for _, relay in relayed:
            assert relay.first_write_urls == []
            relay.first_write_answered.wait()
        assert [name for name, check in checks.items() if not check.result()()] == []
