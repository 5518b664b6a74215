import asyncio
import inspect
import pickle
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest

import synod
from synod.testing import AsyncTestClient, TestClient, run_handler, run_handler_async

DJANGO_HABITS = """
import django, pytest, synod
from django.conf import settings
settings.configure(INSTALLED_APPS=["django.contrib.contenttypes"])
django.setup()
from django.contrib.contenttypes.models import ContentType
from django.utils.functional import SimpleLazyObject
from django.utils.translation import gettext_lazy

@synod.task(name="notify")
def notify(text: str = "", row: ContentType | None = None, anything=None): ...

assert notify.job(gettext_lazy("Hi")).spec["handler"]["payload"] == b'{"text":"Hi"}'
for arguments in [{"row": ContentType()}, {"anything": [SimpleLazyObject(ContentType)]}]:
    with pytest.raises(synod.InvalidPayload, match="ContentType is a database row: pass its `pk`"):
        notify.job(**arguments)
with pytest.raises(synod.InvalidPayload, match="values_list"):
    notify.job(anything=ContentType.objects.all())
"""


@synod.task(queue="sums", priority=1)
def add(x: int, y: int = 10) -> int:
    """Adds."""
    return x + y


@synod.task
def own_id() -> str:
    return synod.current_context().job_id


@synod.task
async def own_id_later() -> str:
    await asyncio.sleep(0)
    return synod.current_context().job_id


@synod.task
def parent() -> str:
    add.delay(1)
    return own_id()


def test_a_task_is_still_a_function() -> None:
    assert add(1, y=2) == 3
    assert (add.name, add.__name__, add.__doc__) == (f"{__name__}.add", "add", "Adds.")
    assert list(inspect.signature(add).parameters) == ["x", "y"]
    assert pickle.loads(pickle.dumps(add)) is add


def test_a_direct_call_has_a_context_that_ends_with_the_call() -> None:
    assert own_id().startswith("direct-")
    assert asyncio.run(own_id_later()).startswith("direct-")
    with pytest.raises(RuntimeError, match="only while a task or a handler runs"):
        synod.current_context()


def test_a_direct_call_refuses_a_durable_sleep_that_only_a_test_may_skip() -> None:
    charges = []

    @synod.task
    def charge_after_trial() -> None:
        synod.current_context().sleep("trial", timedelta(days=30))
        charges.append("charged")

    with pytest.raises(synod.DurableStepError, match="need a job"):
        charge_after_trial()
    assert charges == []
    run_handler(charge_after_trial.job())
    assert charges == ["charged"]


def test_run_handler_takes_a_job_or_the_arguments_by_name() -> None:
    context = synod.Context(job_id="j7")
    assert run_handler(add, {"x": 1}) == run_handler(add.job(1)) == 11
    assert run_handler(own_id, {}, context) == run_handler(own_id_later.job(), context=context) == "j7"
    assert asyncio.run(run_handler_async(own_id.job(), context=context)) == "j7"
    with pytest.raises(synod.InvalidPayload, match="arguments by name"):
        run_handler(add, 1)  # type: ignore[misc]


def test_delay_submits_to_the_default_client(synod_test_client: TestClient) -> None:
    assert synod.default_client() is synod_test_client
    assert synod_test_client.result(add.delay(1, 2)) == 3
    assert synod_test_client.result(asyncio.run(add.adelay(1))) == 11


def test_options_add_up_and_leave_the_task_unchanged(synod_test_client: TestClient) -> None:
    later = add.with_options(delay=timedelta(hours=1), priority=2).with_options(priority=3, idempotency_key="once")
    assert later.delay(1) == later.delay(1) != add.delay(1)
    assert [(job.spec["queue"], job.spec["priority"], job.spec.get("delay")) for job in synod_test_client.list()] == [
        ("sums", 1, None),
        ("sums", 3, timedelta(hours=1)),
    ]
    with pytest.raises(TypeError, match="belongs to a submission"):
        later.job(1)


def test_wrong_arguments_fail_at_once_and_submit_nothing(synod_test_client: TestClient) -> None:
    untyped: Any = add
    for submit in [untyped.delay, untyped.delay_on_commit, untyped.with_options(queue="other").delay]:
        with pytest.raises(TypeError, match=r"missing a required argument: 'x'"):
            submit()
        with pytest.raises(TypeError, match="with_options"):
            submit(1, countdown=5)
        with pytest.raises(synod.InvalidPayload, match="argument `y`"):
            submit(1, "2")
    assert list(synod_test_client.list()) == []


def test_a_job_of_a_test_client_submits_to_that_client(synod_test_client: TestClient) -> None:
    client = TestClient()
    job_id = client.submit(parent.job())
    client.drain()
    assert client.result(job_id) == job_id
    assert [job.state for job in client.list(queue="sums")] == ["succeeded"]
    assert list(synod_test_client.list()) == []


@pytest.mark.anyio
async def test_an_async_test_client_can_be_the_default(synod_test_client: TestClient) -> None:
    client = AsyncTestClient()
    synod.set_default_client(client)
    await parent.adelay()
    await client.drain()
    assert [job.state async for job in client.list()] == ["succeeded", "succeeded"]


def test_threads_that_race_for_the_default_client_get_the_same_one(synod_test_client: TestClient) -> None:
    all_creating = threading.Barrier(4)

    def create() -> TestClient:
        all_creating.wait()
        return TestClient()

    previous = synod.set_default_client(create)
    with ThreadPoolExecutor(4) as threads:
        assert len(set(threads.map(lambda _: synod.default_client(), range(4)))) == 1
    synod.set_default_client(previous)
    assert synod.default_client() is synod_test_client


def test_the_default_client_must_be_a_blocking_client() -> None:
    for wrong in [synod.AsyncClient("127.0.0.1:1"), "127.0.0.1:1"]:
        with pytest.raises(TypeError, match=r"must be a synod\.Client"):
            synod.set_default_client(wrong)  # type: ignore[arg-type]


@pytest.mark.parametrize(
    ("habit", "advice"),
    [
        (lambda task, _: task(bind=True), "current_context"),
        (lambda task, _: task(bind=True, max_retries=3), "max_attempts"),
        (lambda task, _: task(name="bound")(lambda self, x: x), "current_context"),
        (lambda task, _: task("resize"), 'name="resize"'),
        (lambda task, _: task(lambda: None), "has no name"),
        (lambda _, add: add.apply_async((1,)), "with_options"),
        (lambda _, add: add.s(1), r"task\.job"),
        (lambda _, add: add.with_options(countdown=5), "delay=timedelta"),
        (lambda _, add: add.with_options(retry_for=OSError), "give it to @synod.task"),
        (lambda _, add: add.delay(1).get(), r"result\(job_id\)"),
        (lambda _, add: add.delay(1).id, "is the job's id"),
    ],
)
def test_a_habit_from_celery_gets_an_error_with_our_way(habit: Any, advice: str, synod_test_client: TestClient) -> None:
    with pytest.raises((TypeError, AttributeError), match=advice):
        habit(synod.task, add)


def test_a_context_parameter_is_refused() -> None:
    @synod.task
    def report(context: synod.Context) -> None: ...

    with pytest.raises(TypeError, match="current_context"):
        TestClient(report)


def test_a_lazy_string_is_sent_as_text_and_a_model_is_refused() -> None:
    subprocess.run([sys.executable, "-W", "error::UserWarning", "-c", DJANGO_HABITS], check=True)


@pytest.mark.parametrize("arguments", [["shop/jobs.py"], ["-m", "shop.jobs"]])
def test_a_task_in_the_main_module_has_the_name_that_a_worker_gives_it(arguments: list[str], tmp_path: Path) -> None:
    (tmp_path / "shop").mkdir()
    (tmp_path / "shop/__init__.py").touch()
    (tmp_path / "shop/jobs.py").write_text("import synod\n@synod.task\ndef ping(): ...\nprint(ping.name)")
    assert subprocess.check_output([sys.executable, *arguments], cwd=tmp_path, text=True) == "shop.jobs.ping\n"


def test_a_default_duplicate_policy_applies_only_to_jobs_with_a_key() -> None:
    @synod.task(name="refresh", on_duplicate="replace", max_delay=timedelta(hours=1))
    def refresh() -> None: ...

    client = TestClient(refresh)
    assert client.submit(refresh.job()) != client.submit(refresh.job())
    keyed_later = client.submit({**refresh.job().spec, "unique_key": "a"})
    assert client.get(keyed_later).spec["on_duplicate"] == "replace"
    with pytest.raises(synod.InvalidArgumentError, match="needs a unique key"):
        client.submit(refresh.with_options(on_duplicate="replace").job())
