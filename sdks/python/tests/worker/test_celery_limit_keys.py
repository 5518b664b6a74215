"""The limit keys of Celery's tasks, in senders and in workers on a real cluster."""

import enum
import shutil
import subprocess
import uuid
from collections.abc import Iterator
from contextlib import closing
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from pathlib import Path
from typing import Any
from unittest.mock import Mock, patch

import pytest
from celery import Celery, Task, beat, chord, group
from celery.exceptions import ImproperlyConfigured
from kombu import Exchange, Queue, compression, serialization

import synod
from synod.celery._messages import CHORD_UNLOCK, CONTINUES_LABEL, TaskMessage
from synod.models import Job
from synod.testing.cluster import LocalCluster

from . import celery_keyed_tasks
from .celery_keyed_tasks import optional_org_of, org_of
from .harness import Harness, exit_status, until

VERSION_0_7 = "d3a5709135f5eb3df7ed876cb468921adbbdfe4d"
SERIALIZERS = sorted(serialization.registry._encoders.keys() - {"raw"})


class Plan(str, enum.Enum):
    FREE = "free"


class Project(Harness):
    """A sender that knows the tasks only by their names, and the workers of its queue."""

    def __init__(self, cluster: LocalCluster, directory: Path) -> None:
        super().__init__(cluster, directory)
        self.queue = uuid.uuid4().hex
        self.key_function = Mock(side_effect=org_of)
        backend = f"file://{directory}"
        self.app = Celery(broker="synod://", backend=backend, set_as_current=False)
        self.app.conf.update(task_default_queue=self.queue)
        # Applications with equal options would share their connections.
        self.app.conf.broker_transport_options = {"limit_key": self.key_function, "client_name": self.queue}
        # Celery shares the tasks of other test modules with each new application.
        for name in [name for name in self.app.tasks if not name.startswith("celery.")]:
            self.app.tasks.unregister(name)
        self._environment |= {"QUEUE": self.queue, "RESULT_BACKEND": backend}
        shutil.copy(Path(celery_keyed_tasks.__file__), directory)

    def spawn_worker(self, **variables: str) -> subprocess.Popen[bytes]:
        with patch.dict(self._environment, variables):
            return self.spawn("--celery=celery_keyed_tasks:app")

    def task(self, name: str, task_id: str, *args: object, **kwargs: object) -> Any:
        return self.app.signature(name, args, kwargs, task_id=task_id)

    def jobs(self) -> list[Job]:
        """Has only the first job of a task that polls for a chord's end. Timing decides whether more follow."""
        jobs = [
            job
            for job in self.client.list(queue=self.queue)
            if job.spec["handler"]["handler"] != CHORD_UNLOCK or CONTINUES_LABEL not in job.spec["labels"]
        ]
        return sorted(jobs, key=lambda job: job.submitted_at)

    def keys(self) -> dict[str, list[str | None]]:
        """The keys of each task's jobs, by the task's id. Celery's own tasks are listed by their names."""
        keys: dict[str, list[str | None]] = {}
        for job in self.jobs():
            name = job.spec["handler"]["handler"]
            task = name if name.startswith("celery.") else job.spec["unique_key"]
            keys.setdefault(task, []).append(job.spec.get("limit_key"))
        return keys

    def await_end(self, jobs: int) -> None:
        until(lambda: sum(job.state in ("succeeded", "failed") for job in self.jobs()) >= jobs)

    def await_keys(self, expected: dict[str, str | None]) -> None:
        """Waits until the tasks are sent, and checks their keys."""
        until(lambda: expected.keys() <= self.keys().keys())
        keys = self.keys()
        assert {task_id: keys[task_id] for task_id in expected} == {task_id: [key] for task_id, key in expected.items()}

    def failed_tasks(self) -> set[str]:
        return {job.spec["unique_key"] for job in self.jobs() if job.state == "failed"}


@pytest.fixture
def project(worker_cluster: LocalCluster, tmp_path: Path) -> Iterator[Project]:
    with closing(Project(worker_cluster, tmp_path)) as project:
        previous = synod.set_default_client(project.client)
        yield project
        synod.set_default_client(previous)


def test_each_way_of_sending_gives_a_task_its_key(project: Project) -> None:
    app, task = project.app, project.task
    app.send_task("work", [1], {"org": "a"}, task_id="plain")
    assert project.key_function.call_args.args == ("work", [1], {"org": "a"})
    task("work", "countdown", org="b").apply_async(countdown=3600)
    task("work", "eta", org="c").apply_async(eta=datetime.now(timezone.utc) + timedelta(hours=1))
    group(task("work", "first", org="d"), task("work", "batched", org="e"), task("work", "keyless", org=None)).delay()
    chord([task("work", "header", org="f")], task("work", "body", org="g"), app=app).delay()
    entry = beat.ScheduleEntry("tick", "work", schedule=60, kwargs={"org": "h"}, options={"task_id": "beat"}, app=app)
    scheduler = beat.Scheduler(app, lazy=True)
    scheduler.apply_entry(entry, scheduler.producer)

    assert project.keys() == {
        "plain": ["a"],
        "countdown": ["b"],
        "eta": ["c"],
        "first": ["d"],
        "batched": ["e"],
        "keyless": [None],
        "header": ["f"],
        "celery.chord_unlock": [None],
        "beat": ["h"],
    }
    assert {call.args[0] for call in project.key_function.call_args_list} == {"work"}


def test_the_copies_of_a_task_for_several_queues_have_its_key(project: Project) -> None:
    exchange = Exchange(f"{project.queue}-orders", "topic")
    queues = [f"{project.queue}-{number}" for number in range(2)]
    project.app.conf.task_queues = [Queue(queue, exchange, "order.*") for queue in queues]
    project.task("work", "copied", org="a").apply_async(exchange=exchange, routing_key="order.paid")
    assert [job.spec["limit_key"] for queue in queues for job in project.client.list(queue=queue)] == ["a", "a"]


@pytest.mark.parametrize("serializer", SERIALIZERS)
def test_the_function_sees_the_arguments_with_any_serializer_and_compression(project: Project, serializer: str) -> None:
    try:
        serialization.dumps([], serializer)
    except serialization.SerializerNotInstalled:
        pytest.skip(f"the package for {serializer} is not installed")
    methods = [None, *compression.encoders()]
    for method in methods:
        project.task("work", "packed", org="äö").apply_async(serializer=serializer, compression=method)
    assert project.keys() == {"packed": ["äö"] * len(methods)}


def test_numbers_uuids_and_string_enums_become_text(project: Project) -> None:
    customer = uuid.uuid4()
    values = [0, -7, 2**70, 7.0, 1.5, Decimal(12), customer, Plan.FREE, "x" * 256, "😀" * 128]
    texts = ["0", "-7", "1180591620717411303424", "7", "1.5", "12", str(customer), "free", "x" * 256, "😀" * 128]
    project.key_function.side_effect = values
    for index in range(len(values)):
        project.task("work", str(index)).delay()
    assert project.keys() == {str(index): [text] for index, text in enumerate(texts)}


@pytest.mark.parametrize(
    ("outcome", "cause"),
    [
        ("x" * 257, "shorten it to 256"),
        ("😀" * 129, "258 characters"),
        ("a\nb", "control characters"),
        ("\ud800", "surrogates"),
        (True, "not a bool"),
        (float("nan"), "can't be nan"),
        (b"acme", "not a bytes"),
        (["acme"], "not a list"),
        (KeyError("org"), "KeyError: 'org'"),
        (ConnectionError("the database is down"), "the database is down"),
    ],
    ids=lambda value: ascii(value)[:20],
)
def test_a_send_without_a_valid_key_fails_once_with_the_cause(project: Project, outcome: object, cause: str) -> None:
    project.key_function.side_effect = [outcome]
    with pytest.raises(ValueError, match=f"limit_key failed for the task work: .*{cause}") as raised:
        project.task("work", "refused").delay()
    assert cause in repr(raised.value.__cause__) or raised.value.__cause__ is outcome
    assert (project.key_function.call_count, project.keys()) == (1, {})


def test_a_group_stops_at_the_member_for_which_the_function_fails(project: Project) -> None:
    task = project.task
    members = [task("work", "1", org=1), task("work", "2", org=2), task("work", "3"), task("work", "4", org=4)]
    with pytest.raises(ValueError, match="KeyError"):
        group(members).delay()
    assert project.keys() == {"1": ["1"], "2": ["2"]}


@pytest.mark.parametrize("option", ["no_such_module.org_of", "os.no_such_function", "os.sep", "", 5])
def test_an_option_that_names_no_function_is_refused(project: Project, option: object) -> None:
    project.app.conf.broker_transport_options["limit_key"] = option
    with pytest.raises(ImproperlyConfigured, match="limit_key"):
        project.task("work", "refused").delay()


def test_a_worker_with_a_wrong_path_does_not_start(project: Project, capfd: pytest.CaptureFixture[str]) -> None:
    assert exit_status(project.spawn_worker(LIMIT_KEY="celery_keyed_tasks.misspelt")) != 0
    assert "'celery_keyed_tasks.misspelt' can't be imported" in capfd.readouterr().err


def test_a_sender_without_the_option_decodes_nothing(project: Project) -> None:
    del project.app.conf.broker_transport_options["limit_key"]
    with patch.object(TaskMessage, "to_kombu") as decode:
        project.task("work", "plain", org="a").delay()
    assert (decode.call_count, project.keys()) == (0, {"plain": [None]})


def test_a_worker_gives_the_tasks_that_it_sends_their_own_keys(project: Project) -> None:
    app, task = project.app, project.task
    (task("work", "first", org="a") | task("work", "second", org="b") | task("work", "third", org="")).delay()
    chord([task("work", "header", org="c")], task("work", "body", org="d"), app=app).delay()
    task("fail", "failing", org="e").on_error(task("unknown", "errback", org="f")).delay()
    task("replace", "replaced", task("work", "replaced", org="h"), org="g").delay()
    project.spawn_worker()
    project.await_end(9)

    assert project.keys() == {
        "first": ["a"],
        "second": ["b"],
        "third": [None],
        "header": ["c"],
        "celery.chord_unlock": [None],
        "body": ["d"],
        "failing": ["e"],
        "errback": ["f"],
        "replaced": ["g", "h"],
    }


def test_a_tasks_option_wins_over_the_function_and_the_function_over_a_block(project: Project) -> None:
    task = project.task
    project.key_function.side_effect = optional_org_of
    with synod.limit_key("block"):
        task("work", "option", org="a").apply_async(limit_key=7)
        task("work", "empty option", org="a").set(limit_key="").delay()
        group(task("work", "function", org="a"), task("work", "empty", org=""), task("work", "none")).delay()
        with pytest.raises(ValueError, match=r"The option limit_key failed .* not a bool"):
            task("work", "invalid").apply_async(limit_key=True)
    task("work", "later").delay()
    assert project.keys() == {
        "option": ["7"],
        "empty option": [None],
        "function": ["a"],
        "empty": [None],
        "none": ["block"],
        "later": [None],
    }


def declare(app: Celery, name: str, **options: object) -> Any:
    def run(**_: object) -> None:
        pass

    return app.task(name=name, shared=False, lazy=False, **options)(run)


def test_each_place_for_a_tasks_options_can_give_its_key(project: Project) -> None:
    app, task = project.app, project.task
    app.conf.task_routes = {"routed": {"queue": project.queue, "limit_key": "route"}}
    app.conf.task_annotations = {"annotated": {"limit_key": "annotation"}}
    # The application has already cached its annotations.
    del app.annotations
    decorated = declare(app, "decorated", limit_key="decorator")
    decorated.apply_async(task_id="decorated")
    decorated.apply_async(task_id="called with a key", limit_key="call")
    app.send_task("decorated", task_id="by name")
    declare(app, "annotated").apply_async(task_id="annotated")
    declare(app, "routed", limit_key="decorator").apply_async(task_id="routed")
    declare(app, "subclassed", base=type("Base", (Task,), {"limit_key": 7})).apply_async(task_id="subclassed")
    with synod.limit_key("block"):
        declare(app, "keyless", limit_key="").apply_async(task_id="keyless")
    entry = beat.ScheduleEntry("tick", "decorated", 60, options={"task_id": "beat", "limit_key": "entry"}, app=app)
    scheduler = beat.Scheduler(app, lazy=True)
    scheduler.apply_entry(entry, scheduler.producer)
    group(task("work", "member"), app=app).apply_async(limit_key="group")
    chord([task("work", "header")], task("work", "body"), app=app).apply_async(limit_key="chord")
    (task("work", "first") | task("work", "second")).apply_async(limit_key="chain")

    assert project.keys() == {
        "decorated": ["decorator"],
        "called with a key": ["call"],
        "by name": ["decorator"],
        "annotated": ["annotation"],
        "routed": ["route"],
        "subclassed": ["7"],
        "keyless": [None],
        "beat": ["entry"],
        "member": ["group"],
        "header": ["chord"],
        "celery.chord_unlock": [None],
        "first": ["chain"],
    }


def test_a_declared_key_that_is_invalid_or_ambiguous_is_refused(project: Project) -> None:
    with pytest.raises(ValueError, match=r"The option limit_key failed for the task computed: .*not a function"):
        declare(project.app, "computed", limit_key=staticmethod(org_of)).delay()
    other = Celery(broker="synod://", set_as_current=False)
    other.conf.task_default_queue = project.queue
    declare(other, "twice", limit_key="other")
    with pytest.raises(ValueError, match="several tasks twice with different limit_key"):
        declare(project.app, "twice", limit_key="own").delay()
    assert project.keys() == {}


@pytest.mark.parametrize("function", ["celery_keyed_tasks.optional_org_of", ""], ids=["function", "no function"])
def test_all_that_a_task_sends_inherits_its_key(project: Project, function: str) -> None:
    app, task = project.app, project.task
    signatures = [
        task("work", "first") | task("work", "second"),
        group(task("work", "member 1"), task("work", "member 2")),
        chord([task("work", "header")], task("work", "body"), app=app),
        task("work", "linked").set(link=task("work", "callback")),
        task("fail", "failing", None).on_error(task("unknown", "errback")),
        task("retry", "retried", None, None),
        task("replace", "replaced", task("work", "replaced"), None),
        app.signature("celery.starmap", kwargs={"task": app.signature("work"), "it": [[1]]}),
    ]
    task("fan_out", "parent", org="acme", signatures=signatures).delay()
    project.spawn_worker(LIMIT_KEY=function)
    project.await_end(21)

    keys = project.keys()
    assert (keys.pop("opted out"), keys.pop("in a block")) == ([None], ["block"])
    assert keys.pop("from a plain thread") == [None]
    # Polling must not use up the customer's rate.
    assert set(keys.pop("celery.chord_unlock")) == {None}
    assert {"from a thread", "second", "body", "callback", "errback", "celery.starmap"} <= keys.keys()
    assert {task_id: set(found) for task_id, found in keys.items()} == {task_id: {"acme"} for task_id in keys}


def canvases(project: Project, name: str, first_key: str) -> tuple[list[Any], list[str]]:
    """Returns canvases whose first tasks have a key of their own, and the ids of their later tasks."""
    app = project.app

    def task(kind: str, role: str, *args: object) -> Any:
        return project.task(kind, f"{name} {role}", *args)

    signatures = [
        task("work", "first").set(limit_key=first_key) | task("work", "second") | task("work", "third"),
        task("work", "linked").set(limit_key=first_key, link=task("work", "callback")),
        task("fail", "failing", None).set(limit_key=first_key).on_error(task("unknown", "errback")),
        task("fail", "crashing", None, True).set(limit_key=first_key).on_error(task("unknown", "errback of crash")),
        task("retry", "retried", None, "new job").set(limit_key=first_key) | task("work", "after retry"),
        task("replace", "replaced", app.signature("work"), None).set(limit_key=first_key) | task("work", "after"),
    ]
    later = ["second", "third", "callback", "errback", "errback of crash", "after retry", "after"]
    return signatures, [f"{name} {role}" for role in later]


@pytest.mark.parametrize("inherits", [True, False], ids=["inheritance", "no inheritance"])
def test_a_block_reaches_the_later_tasks_of_a_canvas_whatever_key_the_first_has(
    project: Project, inherits: bool
) -> None:
    project.key_function.side_effect = optional_org_of
    expected: dict[str, str | None] = {}
    for name, block, first_key in [("a", "acme", "other"), ("b", "acme", ""), ("c", None, "other")]:
        signatures, later = canvases(project, name, first_key)
        header = [project.task("work", f"{name} header", org="other")]
        with synod.limit_key(block):
            for signature in [*signatures, chord(header, project.task("work", f"{name} body"), app=project.app)]:
                signature.delay()
        expected |= dict.fromkeys([*later, f"{name} body"], block)
    project.spawn_worker(LIMIT_KEY="", **({} if inherits else {"NO_INHERITANCE": "1"}))
    project.await_keys(expected)


@pytest.mark.parametrize("first_key", ["other", ""])
def test_the_later_tasks_of_a_canvas_inherit_from_its_sender(project: Project, first_key: str) -> None:
    signatures, later = canvases(project, "a", first_key)
    project.task("send_all", "sender", signatures, org="acme").delay()
    project.spawn_worker(LIMIT_KEY="")
    project.await_keys(dict.fromkeys(later, "acme"))


# The cache backend counts a chord's members as Redis does, but only within the worker's one process.
@pytest.mark.parametrize("variables", [{}, {"RESULT_BACKEND": "cache+memory://"}], ids=["polling", "counting"])
def test_a_chords_body_inherits_only_a_key_that_all_members_share(project: Project, variables: dict[str, str]) -> None:
    app = project.app
    project.key_function.side_effect = optional_org_of
    expected: dict[str, str | None] = {}

    def work(org: str | None = None) -> Any:
        return app.signature("work", kwargs={"org": org})

    # Many chords that poll often would keep the one process from their members.
    project.spawn_worker(LIMIT_KEY="celery_keyed_tasks.optional_org_of", POLL_SECONDS="2", **variables)
    for sender, block in [(None, None), ("sender", None), ("sender", "block")]:
        headers: dict[str, tuple[list[Any], str | None]] = {
            "same": ([work("a"), work("a")], "a"),
            "different": ([work("a"), work("b"), work("a")], sender),
            "partly keyless": ([work(""), work("a")], sender),
            "keyless": ([work(""), work("")], sender),
            "same chains": ([work("a") | work(), work("a") | work()], "a"),
            "different chains": ([work("a") | work(), work("b") | work()], sender),
            "nested": ([work("a"), chord([work("b")], work(), app=app)], sender),
            "replaced": ([work("a"), app.signature("replace", [work()], {"org": "b"})], sender),
            "added": ([app.signature("add_member", [work("b")], {"org": "a"})], sender),
        }
        chords = []
        for name, (header, key) in headers.items():
            body_id = f"{name}, {sender}, {block}"
            chords.append(chord(header, project.task("work", body_id), app=app))
            expected[body_id] = block or key
        chords.append(chord([work("a")], project.task("work", f"own, {sender}, {block}", org="own"), app=app))
        expected[f"own, {sender}, {block}"] = "own"
        project.task("send_all", f"{sender}, {block}", chords, org=sender, block=block).delay()
        project.await_keys(expected)


def test_a_header_that_is_a_generator_passes_its_shared_key_to_each_task_of_the_body(project: Project) -> None:
    app, task = project.app, project.task
    project.key_function.side_effect = optional_org_of
    for orgs in ("aa", "ab"):
        header = (app.signature("work", kwargs={"org": org}) for org in orgs)
        chord(header, group(task("work", f"{orgs} 1"), task("work", f"{orgs} 2")), app=app).delay()
    project.spawn_worker(LIMIT_KEY="")
    project.await_keys({"aa 1": "a", "aa 2": "a", "ab 1": None, "ab 2": None})


def test_no_key_stays_behind_for_the_next_task_of_a_process(project: Project) -> None:
    project.task("relay", "first", "of first", org="acme", leaves_block_open=True).delay()
    project.task("relay", "second", "of second", org=None).delay()
    project.spawn_worker(LIMIT_KEY="")
    project.await_end(4)
    assert project.keys() == {"first": ["acme"], "second": [None], "of first": ["acme"], "of second": [None]}


def test_a_transport_option_turns_inheritance_off(project: Project) -> None:
    project.task("relay", "parent", "child", org="acme").delay()
    project.spawn_worker(LIMIT_KEY="", NO_INHERITANCE="1")
    project.await_end(2)
    assert project.keys() == {"parent": ["acme"], "child": [None]}


def test_an_option_for_inheritance_that_is_no_bool_is_refused(project: Project) -> None:
    project.app.conf.broker_transport_options["inherit_limit_key"] = "false"
    with pytest.raises(ImproperlyConfigured, match="inherit_limit_key is True or False"):
        project.task("work", "refused", org="a").delay()


def test_what_follows_a_task_gets_its_key_if_the_function_fails(
    project: Project, capfd: pytest.CaptureFixture[str]
) -> None:
    app, task = project.app, project.task
    (task("work", "first", org="a") | task("work", "second") | task("work", "third", org=True)).delay()
    (task("work", "before group", org="b") | group(task("work", "member 1"), task("work", "member 2"))).delay()
    task("work", "linked", org="c").apply_async(link=task("work", "callback"))
    task("fail", "failing", org="d").on_error(task("unknown", "errback")).delay()
    task("fail", "crashing", org="e", crashes=True).on_error(task("unknown", "errback of crash")).delay()
    chord([task("work", "header", org="f")], task("work", "body"), app=app).delay()
    project.spawn_worker()
    project.await_end(13)

    keys = project.keys()
    assert keys["second"] == keys["third"] == ["a"]
    assert keys["member 1"] == keys["member 2"] == ["b"]
    assert (keys["callback"], keys["errback"], keys["errback of crash"]) == (["c"], ["d"], ["e"])
    assert keys["body"] == ["f"]
    assert project.failed_tasks() == {"failing", "crashing"}
    assert "for the task work: KeyError: 'org'. The task gets its default key, 'a'" in capfd.readouterr().err


def test_a_chords_members_lend_their_key_to_the_body_if_the_function_fails(project: Project) -> None:
    # This backend counts a chord's members as Redis does, but only within the worker's one process.
    chord_of_worker = chord([project.task("work", "header", org="a")], project.task("work", "body"), app=project.app)
    project.task("replace", "body", chord_of_worker, org="b").delay()
    project.spawn_worker(RESULT_BACKEND="cache+memory://")
    project.await_end(3)
    assert (project.keys(), project.failed_tasks()) == ({"header": ["a"], "body": ["b", "a"]}, set())


def test_a_tasks_own_send_fails_if_the_function_fails(project: Project) -> None:
    sending = project.task("send", "sending", org="a").delay()
    replacing = project.task("replace", "replacing", project.task("work", "replacing"), org="b").delay()
    project.task("notify", "notifying", org="c").delay()
    project.spawn_worker()
    project.await_end(3)

    assert project.keys() == {"sending": ["a"], "replacing": ["b"], "notifying": ["c"]}
    for error in (sending.result, replacing.result, (project.directory / "refusal").read_text()):
        assert "limit_key failed for the task work: KeyError" in str(error)


@pytest.mark.parametrize("option", ["celery_keyed_tasks.org_of", ""], ids=["with the option", "without the option"])
def test_retries_and_redeliveries_keep_their_key(project: Project, option: str) -> None:
    project.task("retry", "same job", org="a", next_org="a").delay()
    project.task("retry", "new job", org="b", next_org="other").delay()
    project.task("requeue", "requeued", org="c").delay()
    project.spawn_worker(LIMIT_KEY=option)
    project.await_end(4)
    assert project.keys() == {"same job": ["a"], "new job": ["b", "b"], "requeued": ["c"]}
    assert project.failed_tasks() == set()


def test_only_the_option_of_a_retry_changes_its_key(project: Project) -> None:
    for task_id, key in {"changed": "other", "removed": "", "same": "acme", "routed": None}.items():
        project.task("retry_with_key", task_id, key).apply_async(limit_key="acme")
    project.spawn_worker()
    project.await_end(6)
    expected = {"changed": ["acme", "other"], "removed": ["acme", None], "same": ["acme"], "routed": ["acme"]}
    assert (project.keys(), project.failed_tasks()) == (expected, set())


def test_the_retry_of_a_job_that_celery_has_not_sent_keeps_its_key(project: Project) -> None:
    payload = b'{"kwargs": {"org": "a", "next_org": "b"}}'
    handler: Any = {"handler": "retry", "payload": payload}
    labels = {f"celery.queue/{project.queue}": project.queue}
    project.client.submit({"handler": handler, "queue": project.queue, "worker_labels": labels, "limit_key": "own"})
    project.spawn_worker()
    project.await_end(1)
    assert [(job.spec["limit_key"], job.state, len(job.attempts)) for job in project.jobs()] == [
        ("own", "succeeded", 2)
    ]


def test_a_worker_of_version_0_7_runs_jobs_with_keys_in_fair_turns(project: Project) -> None:
    released = project.released_library(VERSION_0_7)
    project.client.queues.set(project.queue, fair=True, max_running_per_key=1)
    group(project.task("work", f"large {index}", org="large") for index in range(10)).delay()
    project.task("retry", "small", org="small", next_org="small").delay()
    project.spawn_worker(PYTHONPATH=released)
    project.await_end(11)

    assert project.failed_tasks() == set()
    by_start = sorted(project.jobs(), key=lambda job: job.attempts[0].started_at or job.submitted_at)
    assert "small" in [job.spec["limit_key"] for job in by_start[:2]]
