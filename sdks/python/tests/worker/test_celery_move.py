"""`celery synod-move` between a real Redis and a cluster. tests/test_celery_move_input.py has what needs neither."""

import json
import socket
import subprocess
from collections import Counter
from collections.abc import Iterator
from contextlib import closing
from datetime import datetime, timedelta, timezone
from pathlib import Path

import pytest
import redis

from synod.models import JobSpec
from synod.testing.cluster import LocalCluster

from .harness import until
from .moving_project import CLAIM, IN, OUT, PASSWORD, PUBLISH, REMOVE, Project, output_of, url_for
from .redis_server import free_port, redis_server

pytestmark = pytest.mark.release


@pytest.fixture(scope="module")
def redis_port(tmp_path_factory: pytest.TempPathFactory) -> Iterator[int]:
    port = free_port()
    with redis_server(tmp_path_factory.mktemp("redis"), port, f"requirepass {PASSWORD}", 'save ""'):
        yield port


@pytest.fixture
def project(worker_cluster: LocalCluster, redis_port: int, tmp_path: Path) -> Iterator[Project]:
    with closing(Project(worker_cluster, redis_port, tmp_path)) as project:
        yield project


def send_numbered(project: Project, broker: str, numbers: range) -> list[str]:
    project.python(broker, f"group(echo.s().set(task_id=f't{{n}}', ignore_result=True) for n in {numbers})()")
    return [f"t{number}" for number in numbers]


@pytest.mark.timeout(900)
def test_2000_tasks_move_in_out_and_in_again_under_ten_kills_and_each_runs_once(project: Project) -> None:
    project.python(project.redis_url, "for n in range(100): flaky.apply_async([1], task_id=f'flaky{n}')")
    with project.worker(project.redis_url):
        project.await_runs(200)
        until(lambda: project.redis.hlen("unacked") == 100 and not project.redis.llen("celery"))
    project.python(
        project.redis_url,
        """
        for n in range(100): flaky.apply_async([2], task_id=f"flaky{100 + n}", queue="retries")
        for n in range(1_200): echo.apply_async(task_id=f"plain{n}", ignore_result=True)
        for n in range(500): echo.apply_async(task_id=f"later{n}", countdown=86_400, ignore_result=True)
        chord(echo.s(n).set(task_id=f"member{n}") for n in range(100))(total.s().set(task_id="body"))
        """,
    )
    times = {it["headers"]["id"]: it["headers"]["eta"] for it in project.messages_on_redis() if it["headers"]["eta"]}
    queues = ("-Q", "celery,retries")

    project.kill_move((*IN, *queues), CLAIM, holds_reply=True)
    project.kill_move((*IN, *queues), REMOVE)
    project.kill_move((*IN, *queues), REMOVE, after=1)
    project.kill_move((*IN, *queues), REMOVE, after=1, holds_reply=True)
    project.move(*IN, *queues)
    # These tasks retry on Synod, so their counts and times are only in their jobs' journals.
    with project.worker(project.synod_url, "-Q", "retries", "-P", "threads", "-c", "16"):
        project.await_runs(500)
    project.kill_move((*OUT, *queues), PUBLISH)
    project.kill_move((*OUT, *queues), PUBLISH, holds_reply=True)
    project.kill_move((*OUT, *queues), PUBLISH, after=2, holds_reply=True)
    project.move(*OUT, *queues)
    assert (project.redis.llen("celery"), project.redis.llen("retries"), project.ids_on_synod()) == (1_900, 100, [])
    project.kill_move((*IN, *queues), REMOVE)
    project.kill_move((*IN, *queues), CLAIM, after=1)
    project.kill_move((*IN, *queues), REMOVE, after=1)
    project.move(*IN, *queues)

    jobs = [*project.waiting_jobs(), *project.waiting_jobs("retries")]
    assert (len(jobs), project.redis.llen("celery"), project.redis.llen("retries")) == (2_000, 0, 0)
    delayed = {job.spec["unique_key"]: job for job in jobs if job.waits_until}
    assert len(delayed) == 700
    for task_id, job in delayed.items():
        assert job.waits_until is not None
        assert job.waits_until - datetime.now(timezone.utc) > timedelta(hours=23)
        if task_id in times:
            assert abs(job.waits_until - datetime.fromisoformat(times[task_id])) < timedelta(milliseconds=2)
        project.client.change(job.job_id, delay=timedelta(0))
    (project.directory / "runs").unlink()
    (project.directory / "healed").touch()
    with project.worker(project.synod_url, *queues, "-P", "threads", "-c", "16"):
        project.await_runs(2_001)
        until(lambda: not project.client.count(queue=f"{project.prefix}.celery", states=["waiting", "ready"]).total)

    assert Counter(project.ids_in("runs")) == Counter(["body", *(job.spec["unique_key"] for job in jobs)])
    assert project.notes("totals") == [{"total": sum(range(100))}]
    retries = {run["id"]: run["retries"] for run in project.notes("runs") if run["id"].startswith("flaky")}
    assert retries == {f"flaky{number}": 2 if number < 100 else 3 for number in range(200)}


def test_two_movers_and_a_sender_lose_and_double_nothing(project: Project) -> None:
    ids = send_numbered(project, project.redis_url, range(700))
    # The first mover has read a batch that the second one moves.
    with project.held_move(IN, CLAIM) as (first, relay):
        project.move(*IN)
        relay.release()
        assert "0 tasks moved" in output_of(first)
    ids += send_numbered(project, project.redis_url, range(700, 710))
    # The first mover has submitted a batch that the second one finishes.
    with project.held_move(IN, REMOVE) as (first, relay):
        ids += send_numbered(project, project.redis_url, range(710, 720))
        assert "20 tasks moved" in project.move(*IN)
        relay.release()
        output_of(first)
    assert project.ids_on_synod() == ids

    with project.held_move(OUT, PUBLISH) as (first, relay):
        project.move(*OUT)
        relay.release()
        output_of(first)
    assert (project.ids_on_redis(), project.ids_on_synod()) == (ids, [])

    with project.held_move(IN, REMOVE) as (mover, relay):
        late = send_numbered(project, project.redis_url, range(720, 723))
        relay.release()
        assert "celery  3 tasks" in output_of(mover, status=3)
    assert (project.ids_on_redis(), project.ids_on_synod()) == (late, ids)


def test_a_task_that_changes_at_its_source_during_its_move_is_withdrawn_or_reported(project: Project) -> None:
    send_numbered(project, project.synod_url, range(3))
    with project.held_move(OUT, PUBLISH) as (mover, relay):
        project.python(project.synod_url, "app.control.revoke('t1')")
        relay.release()
        output_of(mover)
    assert project.ids_on_redis() == ["t0", "t2"]
    project.python(project.synod_url, "app.control.revoke('t2')")
    assert "  revoked  t2\n\n0 tasks moved, and 1 stayed" in project.move(*OUT, status=3)

    with project.held_move(IN, REMOVE) as (mover, relay):
        project.redis.rpop("celery")
        relay.release()
        assert "may run twice. Stop the workers there, and run the command again.\n  celery  t0" in output_of(mover, 1)
    assert (project.ids_on_redis(), project.ids_on_synod()) == ([], ["t0", "t2"])


def test_a_killed_move_doesnt_bring_back_the_tasks_that_redis_has_run_since(project: Project) -> None:
    send_numbered(project, project.redis_url, range(3))
    project.kill_move(IN, CLAIM, holds_reply=True)
    project.redis.rpop("celery")
    project.kill_move(IN, REMOVE)
    project.redis.rpop("celery")
    assert "1 task would move, and 0 would stay" in project.move(*IN, "--dry-run")
    project.move(*IN)
    assert (project.ids_on_redis(), project.ids_on_synod()) == ([], ["t1", "t2"])


def test_a_killed_move_can_be_followed_by_one_in_the_other_direction(project: Project) -> None:
    send_numbered(project, project.redis_url, range(3))
    project.kill_move(IN, REMOVE)
    project.redis.rpop("celery")
    project.move(*OUT)
    assert (project.ids_on_redis(), project.ids_on_synod()) == (["t1", "t2"], [])

    project.move(*IN)
    project.kill_move(OUT, PUBLISH, holds_reply=True)
    project.move(*IN)
    assert (project.ids_on_redis(), project.ids_on_synod()) == ([], ["t1", "t2"])


def test_the_applications_own_tasks_count_as_staying_in_a_queue_that_no_setting_names(project: Project) -> None:
    project.python(project.redis_url, "for queue in ['eu', 'us']: echo.apply_async(queue=queue, priority=5)")
    held = json.loads(project.redis.rpop("us\x06\x163"))
    project.redis.hset("unacked", "tag", json.dumps([held, "", "us"]))
    assert "with -Q:\n  eu  1 task\n  us  1 task\n\n0 tasks moved, and 2 stayed" in project.move(*IN, status=3)
    assert "with -Q:\n  us  1 task\n\n1 task moved, and 0 stayed" in project.move(*IN, "-Q", "eu")


def test_a_token_that_cant_cancel_jobs_publishes_nothing(project: Project) -> None:
    send_numbered(project, project.synod_url, range(1))
    created = project.cli("token", "create", "--role=reader", "--output=json")
    project.credentials = {"SYNOD_TOKEN": json.loads(created)["token"]}
    assert "the caller has the role reader" in project.move(*OUT, status=1)
    assert (project.ids_on_redis(), project.ids_on_synod()) == ([], ["t0"])


SEND_ALL_KINDS = """
    from datetime import date
    echo.apply_async(task_id="low", priority=9)
    echo.apply_async(kwargs={"customer": "acme"}, task_id="keyed")
    echo.apply_async([date(2030, 1, 2)], task_id="pickled", serializer="pickle", limit_key="own")
    size.apply_async(["é" * 100], task_id="compressed", compression="gzip")
    size.apply_async(["x" * 600_000], task_id="large")
    chain(echo.s("abc").set(task_id="first"), size.s().set(task_id="second"))()
    echo.apply_async(task_id="expired", expires=-1)
    echo.apply_async(task_id="topic", queue="feeds", routing_key="feed.sport")
    echo.apply_async(task_id="middle", priority=3)
    send_mail.apply_async(task_id="routed")
    report.apply_async(task_id="own queue")
    app.send_task("billing.charge", task_id="other application")
"""


def test_a_round_trip_keeps_each_message_and_leaves_other_applications_alone(project: Project) -> None:
    project.python(project.redis_url, SEND_ALL_KINDS)
    keys = ["celery", "celery\x06\x163", "celery\x06\x169", "feeds", "mail", "reports"]
    before = [message for key in keys for message in project.messages_on_redis(key)]
    stored = {key: project.redis.dump(key) for key in project.redis.scan_iter()}

    assert "11 tasks would move, and 0 would stay" in project.move(*IN, "--dry-run")
    assert {key: project.redis.dump(key) for key in project.redis.scan_iter()} == stored
    assert project.ids_on_synod() == []

    output = project.move(*IN)
    assert "Queues: celery, feeds, mail, reports" in output
    assert "name them with -Q:\n  billing  1 task\n" in output
    specs = {job.spec["unique_key"]: job.spec for job in project.waiting_jobs()}
    assert {name: spec["limit_key"] for name, spec in specs.items() if spec.get("limit_key")} == {
        "keyed": "acme",
        "pickled": "own",
    }
    assert (specs["low"]["priority"], specs["middle"]["priority"]) == (-9, -3)
    assert "payload_ref" in specs["large"]["handler"]
    assert project.ids_on_redis("billing") == ["other application"]

    assert "11 tasks would move" in project.move(*OUT, "--dry-run")
    assert project.ids_on_redis() == []
    project.move(*OUT)
    after = [message for key in keys for message in project.messages_on_redis(key)]
    for message in before + after:
        del message["properties"]["delivery_tag"]
        message["properties"].pop("synod_limit_key", None)
    assert after == before

    project.move(*IN)
    with project.worker(project.synod_url, "-Q", "celery,feeds"):
        project.await_runs(9)
    results = "print([app.AsyncResult(it).get() for it in ['pickled', 'compressed', 'large', 'second']])"
    assert project.python(project.synod_url, results) == "[datetime.date(2030, 1, 2), 100, 600000, 3]\n"
    assert project.ids_in("revoked") == ["expired"]


def test_tasks_run_on_redis_in_their_order_on_synod_with_their_changed_times_and_priorities(project: Project) -> None:
    project.synod_url += "&priority_order=rabbitmq"
    project.python(
        project.synod_url,
        """
        for name, priority in [("last", 0), ("second", 5), ("first", 0), ("postponed", 9)]:
            echo.apply_async(task_id=name, priority=priority)
        echo.apply_async(task_id="third", priority=5, countdown=86_400)
        """,
    )
    job_ids = {job.spec["unique_key"]: job.job_id for job in project.waiting_jobs()}
    project.client.change(job_ids["first"], priority=9)
    project.client.change(job_ids["postponed"], delay=timedelta(days=1))
    project.client.change(job_ids["third"], delay=timedelta(0))
    project.move(*OUT)
    project.move(*IN)
    assert [job.spec.get("priority", 0) for job in project.waiting_jobs()] == [9, 9, 5, 5, 0]
    project.move(*OUT)
    with project.worker(project.redis_url):
        project.await_runs(4)
    assert project.ids_in("runs") == ["first", "second", "third", "last"]


def test_what_cant_move_in_stays_with_its_reason_and_blocks_nothing(project: Project) -> None:
    project.python(project.synod_url, "echo.apply_async(task_id='taken')")
    project.redis.lpush("celery", b"\xff no JSON", json.dumps({"headers": {"id": "x", "task": "echo"}}))
    project.python(
        project.redis_url,
        """
        echo.apply_async(task_id="before")
        echo.apply_async(task_id="taken")
        echo.apply_async(task_id="too long" * 40)
        echo.apply_async(task_id="bad key", kwargs={"customer": True})
        app.send_task("unknown", task_id="foreign")
        from kombu.serialization import register
        register("own", json.dumps, json.loads, "application/x-own")
        echo.apply_async(task_id="not accepted", serializer="own")
        echo.apply_async(task_id="after")
        old = app.amqp.as_task_v1("protocol 1", "echo")
        app.amqp.Producer(app.connection()).publish(old.body, routing_key="celery", **old.properties)
        """,
    )
    stored = project.redis.lrange("celery", 0, -1)
    assert "2 tasks would move, and 8 would stay" in project.move(*IN, "--dry-run", status=3)
    output = project.move(*IN, status=3)

    assert "2 tasks moved, and 8 stayed" in output
    paragraphs = output.split("\n\n")
    for task_id, reason in {
        "a message without an id": "not a Celery task",
        "taken": "already has a task with its id",
        "too long": "the cluster has refused it",
        "bad key": "gets no limit key",
        "foreign": "has no such task",
        "not accepted": "accept_content lacks application/x-own",
        "protocol 1": "protocol 2",
    }.items():
        assert any(reason in paragraph and f"  celery  {task_id}" in paragraph for paragraph in paragraphs), output
    assert project.ids_on_synod() == ["taken", "before", "after"]
    assert project.redis.lrange("celery", 0, -1) == [
        it for it in stored if b'"before"' not in it and b'"after"' not in it
    ]
    assert "1 task moved" in project.move(*IN, "-Q", "celery", status=3)


def test_a_queue_with_a_cap_takes_the_oldest_tasks_that_fit(project: Project) -> None:
    ids = send_numbered(project, project.redis_url, range(20))
    project.client.queues.set(f"{project.prefix}.celery", max_unfinished=7)
    assert "7 tasks moved, and 13 stayed" in project.move(*IN, status=3)
    assert (project.ids_on_synod(), project.ids_on_redis()) == (ids[:7], ids[7:])


def test_paused_tasks_move_out_only_on_request_and_jobs_without_a_message_never(project: Project) -> None:
    project.python(project.redis_url, "echo.apply_async(task_id='taken')")
    project.python(
        project.synod_url,
        """
        for name in ["taken", "acme", "globex", "free"]:
            echo.apply_async(task_id=name, kwargs={"customer": name})
        send_mail.apply_async(task_id="mail")
        report.apply_async(task_id="report")
        echo.apply_async(queue="unlisted")
        app.send_task("billing.charge")
        """,
    )
    client, prefix = project.client, project.prefix
    client.queues.set(f"{prefix}.celery", max_running_per_key=1)
    client.queues.pause_key(f"{prefix}.celery", "acme")
    client.limits.set(f"{prefix}-customers", queues=[f"{prefix}.celery"])
    client.limits.pause_key(f"{prefix}-customers", "globex", for_=timedelta(hours=1))
    client.queues.pause(f"{prefix}.mail")
    client.limits.set(f"{prefix}-reports", queues=[f"{prefix}.reports"])
    client.limits.pause(f"{prefix}-reports")
    job: JobSpec = {"handler": {"handler": "echo"}, "queue": f"{prefix}.feeds", "worker_labels": {"no": "worker"}}
    client.schedules.set(prefix, cron="0 0 1 1 *", job=job)
    client.schedules.trigger(prefix)

    output = project.move(*OUT, status=3)
    assert "1 task moved, and 7 stayed" in output
    assert f"from Synod (queue_prefix={prefix}) to Redis" in output
    assert "name the queue with -Q:\n  unlisted  1 task\n" in output
    assert "name them with -Q:\n  billing  1 task\n" in output
    for reason in ["key acme is paused", "key globex is paused", "its queue is paused", "-reports is paused"]:
        assert reason in output
    assert "a schedule, a workflow or another job has started it" in output
    assert project.ids_on_redis() == ["taken", "free"]

    assert "4 tasks moved, and 3 stayed" in project.move(*OUT, "--include-paused", status=3)
    assert project.ids_on_synod() == ["taken"]
    client.schedules.delete(prefix)


def test_a_move_in_is_refused_while_a_worker_has_its_tasks_and_revives_no_revoked_task(project: Project) -> None:
    with project.worker(project.redis_url):
        project.python(
            project.redis_url, "app.control.revoke(['waits', 'link', 'unsent'], reply=True, limit=1, timeout=60)"
        )
        saved = output_of(
            project.celery(project.redis_url, "inspect", "revoked", "-t", "60", "-d", f"celery@{socket.gethostname()}")
        )
        assert "These workers consume the queues on Redis: celery@" in project.move(*IN, status=1)
        project.move(*IN, "-Q", "mail")
    (project.directory / "revoked.txt").write_text(saved)
    project.python(
        project.redis_url,
        """
        # Newer workers on Redis store this when they get a revocation, and tell no chord.
        for name in ["waits", "link"]:
            app.backend.mark_as_revoked(name)
        chord([echo.s(1).set(task_id="waits", countdown=86_400)])(total.s().set(task_id="body"))
        chain(echo.s(1).set(task_id="head"), echo.s().set(task_id="link"))()
        for name, stamp in [("stamped", "bad"), ("spared", "good")]:
            signature = echo.s().set(task_id=name)
            signature.stamp(batch=stamp)
            signature.delay()
        link = echo.s().set(task_id="stamped link")
        link.stamp(batch="bad")
        chain(echo.s(1).set(task_id="slow head", countdown=86_400), link)()
        """,
    )
    assert "--revoked FILE" in project.move("--from", status=1)
    project.redis.hset("unacked", "tag", json.dumps([{}, "", "celery"]))
    project.redis.hset("unacked", "other", json.dumps([{}, "", "billing"]))
    assert "unacknowledged tasks: 1 of celery." in project.move(*IN, status=1)
    project.redis.hdel("unacked", "tag")
    with project.redis.pubsub() as listener:
        listener.psubscribe("/3.celery.pidbox")
        until(project.redis.pubsub_numpat)
        assert "1 of them didn't say" in project.move(*IN, status=1)
    until(lambda: not project.redis.pubsub_numpat())

    assert "--revoked-stamp HEADER=VALUE" in project.move("--from", "--revoked", "revoked.txt", status=3)
    assert project.ids_on_synod() == ["head"]
    project.move("--from", "--revoked", "revoked.txt", "--revoked-stamp", "batch=bad")
    ends = {job.spec["unique_key"]: job.waits_until for job in project.waiting_jobs("celery.revoked")}
    slow_head = project.waiting_jobs()[-1]
    assert ends["stamped link"] and slow_head.waits_until and ends["stamped link"] > slow_head.waits_until
    project.client.change(slow_head.job_id, delay=timedelta(0))
    project.python(project.synod_url, "echo.apply_async(task_id='unsent')")
    with project.worker(project.synod_url):
        until(lambda: set(project.ids_in("revoked")) == {"waits", "link", "unsent", "stamped", "stamped link"})
        until(lambda: "spared" in project.ids_in("runs"))
        assert "These workers consume the queues on Synod: celery@" in project.move(*OUT, status=1)
    assert sorted(project.ids_in("runs")) == ["head", "slow head", "spared"]
    assert project.python(project.synod_url, "print(app.AsyncResult('body').state)") == "FAILURE\n"


def test_a_move_out_revives_no_revoked_task(project: Project) -> None:
    project.python(
        project.synod_url,
        """
        echo.apply_async(task_id="cancelled")
        app.control.revoke(["cancelled", "sent later", "link", "unsent"])
        echo.apply_async(task_id="sent later", countdown=86_400)
        chain(echo.s(1).set(task_id="head"), echo.s().set(task_id="link"))()
        """,
    )
    output = project.move(*OUT, status=3)
    assert all(f"  {task_id}" in output for task_id in ["head", "link", "unsent"])
    assert "cancelled" not in output
    assert "sent later" not in output
    assert project.ids_on_redis() == ["sent later"]

    with project.worker(project.redis_url):
        until(lambda: project.ids_in("revoked") == ["sent later"])
        project.move(*OUT)
        project.python(project.redis_url, "echo.apply_async(task_id='unsent')")
        until(lambda: set(project.ids_in("revoked")) == {"sent later", "link", "unsent"})
    assert project.ids_in("runs") == ["head"]


def test_of_a_lost_workers_tasks_only_one_with_acks_late_moves_out(project: Project) -> None:
    with project.worker(project.synod_url, "-c", "2") as worker:
        project.python(project.synod_url, "hang.apply_async(task_id='early'); hang_late.apply_async(task_id='late')")
        project.await_runs(2)
        worker.kill()
    until(lambda: len(project.waiting_jobs()) == 2)
    assert "Start a synod-worker, which tells Celery" in project.move(*OUT, status=3)
    (message,) = project.messages_on_redis()
    assert (message["headers"]["id"], message["properties"]["delivery_info"]["redelivered"]) == ("late", True)


def test_the_layout_on_redis_comes_from_the_transport_options_or_from_the_url(project: Project) -> None:
    project.settings = {"broker_transport_options": {"global_keyprefix": "shop:", "priority_steps": [0, 5], "sep": ":"}}
    with project.worker(project.redis_url):
        assert "These workers consume" in project.move(*IN, status=1)
    project.python(project.redis_url, "echo.apply_async(task_id='low', priority=7)")
    project.move(*IN)
    assert project.ids_on_synod() == ["low"]
    project.settings = {}
    project.move(*OUT, url=f"{project.redis_url}?global_keyprefix=shop:&priority_steps=0,5&sep=:")
    assert project.ids_on_redis("shop:celery:5") == ["low"]


def test_a_move_from_a_wrong_database_or_key_prefix_is_refused_but_one_from_an_emptied_queue_is_not(
    project: Project,
) -> None:
    project.settings = {"broker_transport_options": {"global_keyprefix": "[shop]"}}
    project.python(project.redis_url, "app.send_task('any'); app.control.purge()")
    assert "0 tasks moved" in project.move(*IN)
    assert "database number" in project.move(*IN, url=url_for(project.redis_port, database=5), status=1)
    project.settings = {}
    assert "global_keyprefix" in project.move(*IN, status=1)


def test_tasks_move_through_sentinel_and_tls_and_a_wrong_password_is_not_printed(project: Project) -> None:
    directory, port, tls_port, sentinel_port = project.directory, free_port(), free_port(), free_port()
    certificate = "-x509 -newkey rsa:2048 -nodes -subj /CN=redis -addext subjectAltName=IP:127.0.0.1"
    subprocess.run(f"openssl req {certificate} -keyout key.pem -out cert.pem".split(), cwd=directory, check=True)
    tls = [f"tls-port {tls_port}", "tls-cert-file cert.pem", "tls-key-file key.pem", "tls-auth-clients no"]
    sentinel = [f"sentinel monitor shop 127.0.0.1 {port} 1", f"sentinel auth-pass shop {PASSWORD}", "requirepass guard"]
    send_numbered(project, project.synod_url, range(2))
    with (
        redis_server(directory, port, f"requirepass {PASSWORD}", *tls),
        redis_server(directory, sentinel_port, *sentinel, is_sentinel=True),
        redis.Redis("127.0.0.1", port, db=1, password=PASSWORD) as client,
    ):
        assert "has failed" in project.move(*OUT, url=f"redis://:{PASSWORD}x@127.0.0.1:{port}/1", status=1)
        address = f"sentinel://:{PASSWORD}@127.0.0.1:{sentinel_port}/1"
        project.move(*OUT, url=f"{address};{address}?master_name=shop&sentinel_password=guard")
        assert client.llen("celery") == 2
        project.move(
            *IN, url=f"rediss://:{PASSWORD}@127.0.0.1:{tls_port}/1?ssl_cert_reqs=required&ssl_ca_certs=cert.pem"
        )
    assert project.ids_on_synod() == ["t0", "t1"]


def test_celerys_own_migrate_and_an_application_on_redis_are_refused_with_advice(project: Project) -> None:
    send_numbered(project, project.redis_url, range(1))
    for brokers in [(project.redis_url, project.synod_url), (project.synod_url, project.redis_url)]:
        assert "synod-move" in output_of(project.celery(project.redis_url, "migrate", *brokers), status=1)
    refused = project.celery(project.redis_url, "synod-move", "--to", project.redis_url)
    assert "The application's broker is not Synod" in output_of(refused, status=1)
    assert (project.ids_on_redis(), project.ids_on_synod()) == (["t0"], [])
