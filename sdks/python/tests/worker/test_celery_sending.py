"""Sends Celery's tasks to a real cluster: batches, routing, outages and the methods of kombu's channel."""

import os
import shutil
import socket
import subprocess
import sys
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from pathlib import Path
from typing import Any
from unittest.mock import DEFAULT, Mock

import pytest
from celery import Celery, beat, chord, group
from celery.exceptions import ImproperlyConfigured
from kombu import Exchange, Queue, binding
from kombu.exceptions import ChannelError, EncodeError, OperationalError

import synod
from synod.celery import _batches
from synod.testing.cluster import LocalCluster

from .harness import HANG_LIMIT, Harness, until

NO_PAUSES = {"interval_start": 0, "interval_step": 0.001, "interval_max": 0.001}


@pytest.fixture
def queue() -> str:
    return uuid.uuid4().hex


@pytest.fixture(autouse=True)
def spy(worker_cluster: LocalCluster) -> Iterator[Mock]:
    """The default client, which records its calls."""
    with worker_cluster.client() as client:
        spy = Mock(wraps=client)
        previous = synod.set_default_client(spy)
        yield spy
        synod.set_default_client(previous)


@pytest.fixture
def app(queue: str, tmp_path: Path) -> Any:
    app = Celery(broker="synod://", backend=f"file://{tmp_path}", set_as_current=False)
    app.conf.update(task_default_queue=queue)
    # Applications with equal options would share their connections.
    app.conf.broker_transport_options = {"client_name": queue}
    return app


@pytest.fixture
def unreachable() -> Iterator[synod.Client]:
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        yield synod.Client(f"http://127.0.0.1:{unused.getsockname()[1]}", connect_deadline=timedelta(milliseconds=1))


@pytest.fixture
def no_timer(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_batches, "_MAX_WAIT_SECONDS", HANG_LIMIT.total_seconds())


def length(queue: str) -> int:
    return synod.default_client().count(queue=queue, states=["waiting", "ready"]).total


def batch_sizes(spy: Mock) -> list[int]:
    return [len(call.args[0]) for call in spy.submit_many.call_args_list]


def test_a_full_cluster_still_cancels_a_revoked_task_and_then_records_the_revocation(
    app: Any, spy: Mock, queue: str
) -> None:
    task_id = app.send_task("unwanted").id

    def refuse_while_the_task_waits(specs: object) -> object:
        if length(queue) > 0:
            raise synod.ResourceExhaustedError("the backlog is full")
        return DEFAULT

    spy.submit_many.side_effect = refuse_while_the_task_waits
    app.control.revoke(task_id)
    revocations = synod.default_client().list(queue="celery.revoked", unique_key=task_id)
    assert (length(queue), [job.state for job in revocations]) == (0, ["waiting"])


def test_a_task_costs_one_request_also_in_a_new_queue(app: Any, spy: Mock, queue: str) -> None:
    app.send_task("first")
    spy.reset_mock()
    app.send_task("second", queue=f"{queue}-new")
    assert [call[0] for call in spy.method_calls] == ["submit"]


@pytest.mark.usefixtures("no_timer")
def test_a_chord_is_durable_after_a_few_batches(app: Any, spy: Mock, queue: str) -> None:
    chord((app.signature("member") for _ in range(511)), app.signature("total", queue=f"{queue}-end"), app=app).delay()
    assert (batch_sizes(spy), length(queue)) == ([500, 10], 511)


@pytest.mark.usefixtures("no_timer")
def test_chains_and_repeated_ids_join_the_batch_of_their_group(app: Any, spy: Mock, queue: str) -> None:
    chains = [app.signature("first") | app.signature("second") for _ in range(3)]
    group(*chains, app.signature("twice", task_id="same"), app.signature("twice", task_id="same")).delay()
    assert (batch_sizes(spy), length(queue)) == ([4], 5)


@pytest.mark.usefixtures("no_timer")
def test_large_members_make_smaller_batches(app: Any, spy: Mock) -> None:
    group([app.signature("member", ["x" * 200_000]) for _ in range(9)]).delay()
    assert batch_sizes(spy) == [6, 2]


def test_the_group_that_imports_the_transport_is_batched_too(worker_cluster: LocalCluster, queue: str) -> None:
    program = f"""
import celery, synod, threading, unittest.mock
threading.Timer = unittest.mock.Mock()
@synod.submit_middleware
def print_size(submission, next):
    print(len(submission.jobs))
    return next()
app = celery.Celery(broker="synod://", backend="cache+memory://")
celery.group(app.signature("member", queue="{queue}") for _ in range(10)).delay()
"""
    printed = subprocess.check_output([sys.executable, "-c", program], env=os.environ | worker_cluster.env, text=True)
    assert printed.split() == ["1", "9"]


def test_a_generator_can_wait_for_earlier_members_and_send_tasks_itself(app: Any, queue: str) -> None:
    def members() -> Iterator[Any]:
        yield from (app.signature("member") for _ in range(5))
        app.send_task("other", queue=f"{queue}-other")
        assert length(f"{queue}-other") == 1
        # Celery itself reads up to two members ahead.
        until(lambda: length(queue) >= 3)

    group(members(), app=app).delay()
    assert length(queue) == 5


def test_the_members_before_an_invalid_one_are_sent(app: Any, queue: str) -> None:
    with pytest.raises(EncodeError):
        group([app.signature("member", [value]) for value in (1, 2, 3, object(), 5)]).delay()
    assert length(queue) == 3


def test_a_batch_that_fails_in_the_background_fails_its_group(app: Any, spy: Mock, queue: str) -> None:
    def members() -> Iterator[Any]:
        yield from (app.signature("member") for _ in range(5))
        until(lambda: spy.submit.call_count + spy.submit_many.call_count == 2)

    spy.submit_many.side_effect = error = synod.UnavailableError("no leader")
    spy.submit.side_effect = [DEFAULT, error]
    with pytest.raises(OperationalError, match="no leader"):
        group(members(), app=app).delay()
    assert length(queue) == 1


@pytest.mark.parametrize("kind", ["direct", "topic"])
def test_any_thread_reaches_all_configured_and_declared_queues(app: Any, queue: str, kind: str) -> None:
    exchange, key = Exchange(queue, kind), "order.#" if kind == "topic" else "order.paid"
    app.conf.update(task_send_sent_event=True, event_exchange="own-events", task_default_exchange="unused")
    app.conf.task_queues = [
        Queue(queue, exchange, key),
        Queue(f"{queue}-listed", [binding(exchange, key)], no_declare=True),
        Queue(f"{queue}-other", exchange, "weather"),
    ]
    with app.connection() as connection:
        Queue(f"{queue}-declared", exchange, key).declare(channel=connection.default_channel)
    with ThreadPoolExecutor() as threads:
        threads.submit(app.send_task, "note", exchange=queue, routing_key="order.paid").result()
    assert [length(queue + suffix) for suffix in ("", "-listed", "-declared", "-other")] == [1, 1, 1, 0]


@pytest.mark.parametrize("kind", ["fanout", "headers"])
def test_other_exchanges_are_refused_by_their_type(app: Any, queue: str, kind: str) -> None:
    app.conf.task_queues = [Queue("bound", Exchange(f"{queue}-all", kind))]
    for route in ({"exchange": f"{queue}-all", "routing_key": "any"}, {"queue": "bound"}):
        with pytest.raises(NotImplementedError, match=kind):
            app.send_task("note", **route)


@pytest.mark.parametrize("options", [{"message_ttl": 60}, {"queue_arguments": {"x-dead-letter-exchange": "later"}}])
def test_a_task_is_not_sent_to_a_queue_that_should_expire_it_or_pass_it_on(app: Any, queue: str, options: Any) -> None:
    app.conf.task_queues = [Queue(queue, **options)]
    for _ in range(2):
        with pytest.raises(ImproperlyConfigured, match=f"of the queue {queue}"):
            app.send_task("remind")
    assert length(queue) == 0


def test_a_monitor_may_give_its_queue_any_name_and_a_ttl(app: Any) -> None:
    with app.connection_for_read() as connection:
        receiver = app.events.Receiver(connection, queue_prefix="monitor", queue_ttl=5)
        assert receiver.queue(connection.default_channel).queue_declare().message_count == 0


def test_a_task_without_a_binding_goes_to_the_dead_letter_queue(app: Any, queue: str) -> None:
    app.conf.broker_transport_options["deadletter_queue"] = f"{queue}-dead"
    app.send_task("note", exchange="unknown", routing_key="any")
    assert length(f"{queue}-dead") == 1


def test_a_task_sees_its_route_retries_in_its_queue_and_sends_a_group(app: Any, harness: Harness, queue: str) -> None:
    shutil.copy(Path(__file__).with_name("celery_routed_tasks.py"), harness.directory)
    harness.spawn("--celery=celery_routed_tasks:app", f"--queues={queue}", "--processes=1")
    result = app.send_task("report_route", queue=Queue(queue, Exchange("orders", "topic"), "#"), routing_key="paid")
    assert result.get(HANG_LIMIT.total_seconds(), interval=0.02) == ["orders", "paid"]
    assert (harness.client.count(queue=queue).total, length("sent-by-task")) == (1, 5)


def test_only_an_unconditional_deletion_of_a_queue_cancels_its_tasks(app: Any, queue: str) -> None:
    name = f"{queue}-bound"
    app.send_task("note", queue=Queue(name, Exchange(name, "topic"), "#"))
    with app.connection() as connection:
        channel = connection.default_channel
        assert {"destination": name, "source": name, "routing_key": "#"} in connection.manager.get_bindings()
        channel.exchange_declare(name, passive=True)
        channel.queue_delete(name, if_empty=True)
        channel.exchange_delete(name)
        with pytest.raises(ChannelError):
            channel.exchange_declare(name, passive=True)
        with pytest.raises(ImproperlyConfigured, match="No queue is bound"):
            app.send_task("note", exchange=name, routing_key="#")
        assert channel.queue_declare(name).message_count == 1
        channel.queue_delete(name)
    assert length(name) == 0


@pytest.mark.parametrize("was_connected", [False, True])
def test_a_retry_policy_outlasts_an_outage(
    app: Any, spy: Mock, unreachable: synod.Client, queue: str, was_connected: bool
) -> None:
    errors = []

    def end_outage_late(error: Exception, _interval: float) -> None:
        errors.append(error)
        if len(errors) == 6:
            synod.set_default_client(spy)

    app.conf.broker_transport_options["max_retries"] = 0
    if was_connected:
        app.send_task("before")
    synod.set_default_client(unreachable)
    app.send_task("during", retry_policy={"max_retries": None, "errback": end_outage_late, **NO_PAUSES})
    assert (len(errors), length(queue)) == (6, 1 + was_connected)


def test_only_the_first_try_waits_for_the_clients_deadline(app: Any, unreachable: synod.Client) -> None:
    def wait_for_ever(*_: object) -> None:
        url = unreachable._calls.settings.endpoints[0].url
        synod.set_default_client(synod.Client(url, deadline=timedelta(days=1), connect_deadline=timedelta(days=1)))

    synod.set_default_client(unreachable)
    with app.connection(connect_timeout=86_400) as connection, pytest.raises(connection.connection_errors):
        connection.ensure_connection(wait_for_ever, max_retries=3, **NO_PAUSES)


def test_beat_outlasts_outages_at_its_start_and_later(
    app: Any, spy: Mock, unreachable: synod.Client, queue: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    scheduler = beat.Scheduler(app)
    entry = scheduler.Entry("tick", "tick", schedule=1, options={"retry_policy": NO_PAUSES}, app=app)
    synod.set_default_client(unreachable)
    with monkeypatch.context() as patch:
        patch.setattr("kombu.utils.functional.sleep", lambda _: synod.set_default_client(spy))
        producer = scheduler.producer
    for client in (spy, unreachable, unreachable, spy):
        synod.set_default_client(client)
        scheduler.apply_entry(entry, producer)
    assert length(queue) == 2


@pytest.mark.parametrize(
    "kind",
    [synod.UnavailableError, synod.ResourceExhaustedError, synod.UnauthenticatedError, synod.PermissionDeniedError],
)
def test_an_unconfirmed_or_refused_task_is_not_sent_again(app: Any, spy: Mock, kind: type[synod.SynodError]) -> None:
    spy.submit.side_effect = error = kind("failed")
    error.idempotency_key = "the submission may have taken effect"
    with pytest.raises(OperationalError):
        app.send_task("note")
    assert spy.submit.call_count == 1


@pytest.mark.parametrize(
    ("task_name", "label"),
    [("shop.mail", None), ("发送邮件", "发送邮件"), ("two\nlines", "two lines"), ("📈" * 300, "📈" * 128)],
    ids=["plain", "chinese", "control", "long"],
)
def test_a_name_that_gets_a_hash_is_also_a_label(app: Any, queue: str, task_name: str, label: str | None) -> None:
    app.send_task(task_name)
    [job] = synod.default_client().list(queue=queue)
    assert job.spec["labels"].get("name") == label
