"""`synod.limit_key`, and the keys that jobs inherit, in the test clients."""

import asyncio
import contextvars
import uuid
from collections.abc import AsyncIterator, Callable, Generator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest

import synod
from synod.testing import AsyncTestClient, TestClient


@synod.task
def child() -> str | None:
    return synod.current_context().limit_key


def submit() -> str | None:
    return synod.default_client().get(child.delay()).spec.get("limit_key")


def start() -> Any:
    context = synod.current_context()
    winner = context.select("end", calls=[context.start("child", child.job())])
    assert isinstance(winner, synod.SelectedCall)
    return winner.result()


WAYS: dict[str, Callable[[], Any]] = {
    "call": lambda: synod.current_context().call("child", child.job()),
    "call_all": lambda: synod.current_context().call_all("child", [child.job()])[0],
    "start": start,
    "delay": submit,
    "delay in a step": lambda: synod.current_context().step("submit", submit),
    "run": lambda: synod.default_client().run(child.job()),
}


@synod.task
def parent(way: str) -> Any:
    return WAYS[way]()


@synod.task
def parent_with_block(way: str, key: str | None) -> Any:
    with synod.limit_key(key):
        return WAYS[way]()


def keys_in(client: synod.Client) -> list[str | None]:
    return [job.spec.get("limit_key") for job in client.list(oldest_first=True)]


def test_a_block_gives_its_key_to_each_way_of_submitting() -> None:
    client = TestClient()
    with synod.limit_key("acme"):
        client.submit(child.job())
        client.submit_many(child.job() for _ in range(2))
        client.run(child.job())
        client.send(child.with_options(unique_key="a").job(), "hello")
    client.submit(child.job())
    assert keys_in(client) == [*["acme"] * 5, None]


def test_a_block_yields_to_a_jobs_own_key_and_to_an_inner_block_until_that_ends() -> None:
    client, customer = TestClient(), uuid.uuid4()
    with synod.limit_key("outer"):
        client.submit_many(child.with_options(limit_key=key).job() for key in ["own", ""])
        for key in (7, customer, None, ""):
            with pytest.raises(KeyError), synod.limit_key(key):
                client.submit(child.job())
                raise KeyError
        client.submit(child.job())
    assert keys_in(client) == ["own", None, "7", str(customer), None, None, "outer"]


@pytest.mark.parametrize("key", [True, float("nan"), b"acme", "a\nb", "x" * 257], ids=lambda key: ascii(key)[:9])
def test_a_block_refuses_an_invalid_key(key: Any) -> None:
    with pytest.raises((TypeError, ValueError), match="key"):
        synod.limit_key(key)


def test_one_block_can_be_entered_twice_and_by_concurrent_tasks() -> None:
    client, block = TestClient(), synod.limit_key("acme")
    with block:
        with block:
            client.submit(child.job())
        client.submit(child.job())

    async def handle() -> None:
        with block:
            await asyncio.sleep(0)
            client.submit(child.job())
        client.submit(child.job())

    async def serve() -> None:
        await asyncio.gather(handle(), handle())

    asyncio.run(serve())
    client.submit(child.job())
    assert keys_in(client) == ["acme", "acme", "acme", None, "acme", None, None]


def rows(key: str) -> Generator[None, None, None]:
    with synod.limit_key(key):
        yield


def test_blocks_that_end_in_the_order_of_their_starts_leave_no_key() -> None:
    client, generators = TestClient(), [rows("a"), rows("b")]
    for generator in generators:
        next(generator)
    for generator in generators:
        next(generator, None)
        client.submit(child.job())
    assert keys_in(client) == ["b", None]


@pytest.mark.parametrize("is_copy", [True, False], ids=["a copy", "an unrelated context"])
def test_a_block_that_ends_in_another_context_says_what_to_do_and_leaves_no_key(is_copy: bool) -> None:
    client, dependency = TestClient(), rows("acme")
    next(dependency)
    other = contextvars.copy_context() if is_copy else contextvars.Context()
    with pytest.raises(RuntimeError, match="use `async def`, or a middleware"):
        other.run(lambda: next(dependency))
    client.submit(child.job())
    other.run(client.submit, child.job())
    assert keys_in(client) == [None, None]


def test_an_async_generator_that_another_task_closes_leaves_no_key() -> None:
    client = TestClient()

    async def stream() -> AsyncIterator[None]:
        with synod.limit_key("acme"):
            yield

    async def serve() -> None:
        generator: Any = stream()
        await anext(generator)
        await asyncio.ensure_future(generator.aclose())
        client.submit(child.job())

    asyncio.run(serve())
    assert keys_in(client) == [None]


def test_a_block_decorates_functions_and_coroutine_functions() -> None:
    client = TestClient()

    @synod.limit_key("sync")
    def send() -> None:
        client.submit(child.job())

    @synod.limit_key("async")
    async def send_later() -> None:
        await asyncio.sleep(0)
        send()
        client.submit(child.job())

    asyncio.run(send_later())
    send()
    client.submit(child.job())
    assert keys_in(client) == ["sync", "async", "sync", None]


@pytest.mark.parametrize(("target", "advice"), [(rows, "use `with`"), (child, "directly above the `def`")])
def test_a_block_refuses_to_decorate_a_generator_or_a_task(target: Any, advice: str) -> None:
    with pytest.raises(TypeError, match=advice):
        synod.limit_key("acme")(target)


def test_a_workflows_steps_and_on_failure_jobs_take_the_key_in_its_place() -> None:
    client = TestClient()
    flow = (
        synod.Workflow(on_failure=child.job())
        .step("plain", child.job())
        .step("own", child.with_options(limit_key="own").job())
        .step("approve", synod.wait_for_signal())
        .step("nested", synod.Workflow().step("inner", child.job()))
    )
    with synod.limit_key("acme"):
        spec: Any = client.get(client.submit(flow)).spec
        opted_out: Any = client.get(client.submit({**flow.spec, "limit_key": ""})).spec

    steps = [step["job"] for step in spec["workflow"]["steps"]]
    assert [job.get("limit_key") for job in (spec, *steps)] == [None, "acme", "own", None, None]
    assert steps[-1]["workflow"]["steps"][0]["job"]["limit_key"] == spec["on_failure"]["limit_key"] == "acme"
    assert [step["job"].get("limit_key") for step in opted_out["workflow"]["steps"]] == [None, "own", None, None]


def test_a_step_that_takes_its_key_from_its_item_gets_none_from_a_block() -> None:
    client = TestClient()
    flow = synod.Workflow().step("each", child.with_options(limit_key_from="item").job(), for_each=["a", "b"])
    with synod.limit_key("acme"):
        assert client.run(flow) == {"each": ["a", "b"]}


def test_a_schedule_and_its_runs_get_no_key_from_a_block() -> None:
    client = TestClient()
    with synod.limit_key("acme"):
        client.schedules.set("nightly", cron="0 3 * * *", job=child.job())
        client.schedules.trigger("nightly")
    assert keys_in(client) == [None]


def test_another_block_does_not_make_a_repeated_idempotency_key_a_conflict() -> None:
    client = TestClient()
    for key in ("acme", "globex", None):
        with synod.limit_key(key):
            client.submit(child.job(), idempotency_key="once")
    assert keys_in(client) == ["acme"]


def test_a_jobs_own_limit_key_makes_a_repeated_idempotency_key_a_conflict() -> None:
    client = TestClient()
    with synod.limit_key("block"):
        client.submit(child.with_options(limit_key="acme").job(), idempotency_key="once")
        with pytest.raises(synod.ConflictError):
            client.submit(child.with_options(limit_key="globex").job(), idempotency_key="once")


@pytest.mark.parametrize("has_middleware", [False, True])
def test_concurrent_requests_keep_their_own_keys(has_middleware: bool, request: pytest.FixtureRequest) -> None:
    client = AsyncTestClient()
    if has_middleware:
        # A middleware that is no coroutine runs in another thread.
        hook = synod.submit_middleware(lambda submission, next: next())
        request.addfinalizer(lambda: synod.remove_hook(hook))

    async def handle(key: str | None) -> str | None:
        with synod.limit_key(key):
            await asyncio.sleep(0)
            return (await client.get(await client.submit(child.job()))).spec.get("limit_key")

    async def serve() -> list[str | None]:
        return await asyncio.gather(*map(handle, ["a", None, "b"]))

    assert asyncio.run(serve()) == ["a", None, "b"]


def test_a_block_reaches_a_thread_that_gets_its_context_and_does_not_stay_there() -> None:
    client = TestClient()
    with ThreadPoolExecutor(1) as threads:
        threads.submit(print).result()
        with synod.limit_key("acme"):
            threads.submit(contextvars.copy_context().run, client.submit, child.job()).result()
        threads.submit(client.submit, child.job()).result()
    assert keys_in(client) == ["acme", None]


def test_a_block_reaches_a_task_that_is_called_directly_but_not_a_job_that_runs_inside_it() -> None:
    client = TestClient()
    previous = synod.set_default_client(client)
    try:
        with synod.limit_key("request"):
            assert parent("delay") == "request"
            assert client.run(parent.job("delay")) is None
    finally:
        synod.set_default_client(previous)


@pytest.mark.parametrize(
    ("way", "expected"),
    [
        ("call", ["acme", "acme", None]),
        ("call_all", ["acme", "acme", None]),
        ("start", ["acme", "acme", None]),
        ("delay", [None, "acme", None]),
        ("delay in a step", [None, "acme", None]),
        ("run", [None, None, None]),
    ],
)
def test_a_job_passes_its_key_on_as_the_option_says_and_a_block_takes_precedence(way: str, expected: object) -> None:
    job = parent.with_options(limit_key="acme").job(way)
    assert [TestClient(inherit_limit_key=option).run(job) for option in (None, True, False)] == expected
    for key in ("block", None):
        assert (
            TestClient(inherit_limit_key=True).run(parent_with_block.with_options(limit_key="acme").job(way, key))
            == key
        )


def test_work_that_outlives_its_job_no_longer_passes_the_key_on() -> None:
    leftovers: list[contextvars.Context] = []

    @synod.task
    def leave_work() -> None:
        leftovers.append(contextvars.copy_context())

    TestClient(inherit_limit_key=True).run(leave_work.with_options(limit_key="acme").job())
    assert leftovers[0].run(submit) is None


def test_the_option_must_be_a_bool() -> None:
    for create in (TestClient, synod.Client):
        with pytest.raises(synod.InvalidArgumentError, match="inherit_limit_key"):
            create(inherit_limit_key="false")  # type: ignore[arg-type]
