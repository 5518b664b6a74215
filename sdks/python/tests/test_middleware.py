import asyncio
import functools
import itertools
import threading
from collections.abc import Callable
from contextlib import suppress
from contextvars import ContextVar
from dataclasses import dataclass
from datetime import timedelta
from typing import Any
from unittest import mock

import pytest

import synod
from synod.testing import AsyncTestClient, TestClient, run_handler, run_handler_async

pytestmark = pytest.mark.usefixtures("own_hooks")

STACKS = [stack for size in (1, 2, 3) for stack in itertools.product(["def", "async", "wrapped"], repeat=size)]

path: ContextVar[str] = ContextVar("path", default="")
threads: set[int] = set()


@synod.task
def blocking(suffix: str) -> str:
    threads.add(threading.get_ident())
    path.set(path.get() + suffix)
    return path.get()


@synod.task
async def asynchronous(suffix: str) -> str:
    await asyncio.sleep(0)
    path.set(path.get() + suffix)
    return path.get()


def behind_plain_wrapper(function: Callable[..., Any]) -> Any:
    return functools.wraps(function)(lambda *arguments, **keywords: function(*arguments, **keywords))


wrapped = synod.task(behind_plain_wrapper(asynchronous.function), name="wrapped")


@synod.handler("act")
def act(how: str, context: synod.Context) -> int:
    if how == "snooze" and context.attempt == 1:
        context.snooze(timedelta(hours=1))
    if how == "cancel":
        context.request_cancel()
        context.raise_if_cancelled()
    if how == "raise":
        raise KeyError("no such row")
    result: Any = object() if how == "bad result" else 1
    return result  # type: ignore[no-any-return]


def register(stack: tuple[str, ...], decorator: Callable[[Any], object], seen: list[str]) -> None:
    def create(kind: str, name: str) -> Any:
        def plain(_: object, next: Any) -> Any:
            threads.add(threading.get_ident())
            path.set(path.get() + name)
            result = next()
            seen.append(path.get())
            return result

        async def coroutine(_: object, next: Any) -> Any:
            path.set(path.get() + name)
            result = await next()
            seen.append(path.get())
            return result

        return {"def": plain, "async": coroutine, "wrapped": behind_plain_wrapper(coroutine)}[kind]

    threads.clear()
    path.set("")
    for name, kind in zip("abc", stack, strict=False):
        decorator(create(kind, name))


@pytest.mark.parametrize("stack", STACKS, ids="-".join)
@pytest.mark.parametrize("task", [blocking, asynchronous, wrapped], ids=["def", "async", "wrapped"])
@pytest.mark.parametrize("is_async_caller", [False, True])
def test_middleware_of_any_kind_surrounds_a_handler_of_any_kind(
    stack: tuple[str, ...], task: Any, is_async_caller: bool
) -> None:
    seen: list[str] = []
    register(stack, synod.middleware, seen)
    job = task.job("!")
    result = asyncio.run(run_handler_async(job)) if is_async_caller else run_handler(job)
    assert result == "abc"[: len(stack)] + "!"
    assert seen == [result] * len(stack)
    assert len(threads) <= 1


@pytest.mark.parametrize("stack", STACKS, ids="-".join)
@pytest.mark.parametrize("caller", ["blocking", "async", "blocking in a coroutine"])
def test_submit_middleware_of_any_kind_surrounds_a_client_of_any_kind(stack: tuple[str, ...], caller: str) -> None:
    seen: list[str] = []
    register(stack, synod.submit_middleware, seen)

    async def submit() -> str:
        job = act.job("")
        return await AsyncTestClient().submit(job) if caller == "async" else TestClient().submit(job)

    assert (TestClient().submit(act.job("")) if caller == "blocking" else asyncio.run(submit())) == "j1"
    assert seen == ["abc"[: len(stack)]] * len(stack)


def test_middleware_sees_the_call_and_errors_of_decoding_and_encoding() -> None:
    seen = []

    @synod.middleware
    def watch(context: synod.Context, next: Any) -> Any:
        try:
            return next()
        except Exception as error:
            seen.append((context.handler, context.payload, type(error)))
            raise

    client = TestClient(act)
    client.wait(client.submit({"handler": {"handler": "act", "payload": b'{"id": 7}'}}))
    client.wait(client.submit(act.job("bad result")))
    assert seen == [("act", {"id": 7}, synod.InvalidPayload), ("act", "bad result", synod.InvalidResult)]


def test_a_timeout_in_middleware_cancels_the_coroutine_that_a_handler_has_returned() -> None:
    started = asyncio.Event()
    events = []

    @synod.middleware
    async def give_up(_: object, next: Any) -> str:
        call = asyncio.ensure_future(next())
        await started.wait()
        with suppress(asyncio.TimeoutError):
            await asyncio.wait_for(call, timeout=0)
        return "gave up"

    async def hang() -> Any:
        try:
            started.set()
            await asyncio.Event().wait()
        finally:
            events.append("cancelled")

    assert run_handler(synod.handler("hang")(behind_plain_wrapper(hang)), None) == "gave up"
    assert events == ["cancelled"]


def change_in_place(result: dict[str, Any]) -> dict[str, Any]:
    result["rows"][0] = True
    return result


@pytest.mark.parametrize("is_async", [False, True])
@pytest.mark.parametrize(
    ("change", "expected", "encodings"),
    [
        (lambda result: result, b'{"rows":[1]}', 1),
        (lambda result: {**result, "more": 2}, b'{"rows":[1],"more":2}', 2),
        (change_in_place, b'{"rows":[true]}', 2),
    ],
    ids=["unchanged", "replaced", "changed in place"],
)
def test_a_result_is_encoded_again_only_if_middleware_has_changed_it(
    is_async: bool, change: Callable[[Any], Any], expected: bytes, encodings: int
) -> None:
    def report() -> Any:
        return {"rows": [1]}

    async def report_async() -> Any:
        return report()

    function: Any = report_async if is_async else report
    handler = synod.handler("report")(function)
    synod.middleware(lambda _, next: next())
    synod.middleware(lambda _, next: change(next()))
    client = TestClient(handler)
    with mock.patch.object(handler, "encode_result", wraps=handler.encode_result) as encode:
        job = client.wait(client.submit(handler.job()))
    assert (job.attempts[-1].result, encode.call_count) == (expected, encodings)


def test_a_change_in_place_counts_also_in_a_result_that_cannot_be_pickled() -> None:
    @dataclass
    class Local:
        rows: int

    @synod.middleware
    def add_row(_: object, next: Any) -> Any:
        result = next()
        result.rows += 1
        return result

    with pytest.warns(synod.SynodWarning, match="arrives as dict"):
        result: object = run_handler(synod.handler("local")(lambda: Local(1)), None)
    assert result == {"rows": 2}


async def forgets_await(_: object, next: Any) -> Any:
    return next()


def hides_second_call(_: object, next: Any) -> Any:
    result = next()
    with suppress(Exception):
        next()
    return result


@pytest.mark.parametrize(
    ("middleware", "message"),
    [
        (lambda _, next: None, "without calling next"),
        (lambda _, next: next, "without calling next"),
        (hides_second_call, "twice"),
        (forgets_await, "await next"),
        (lambda context, next: forgets_await(context, next), "returned a coroutine"),
    ],
)
def test_a_mistake_with_next_fails_the_attempt_and_says_what_it_is(middleware: Any, message: str) -> None:
    synod.middleware(middleware)
    with pytest.raises(synod.MiddlewareError, match=message):
        run_handler(act.job(""))


def test_a_forgotten_result_is_kept_with_a_warning() -> None:
    @synod.middleware
    def forgetful(_: object, next: Any) -> None:
        next()

    with pytest.warns(synod.SynodWarning, match="forgetful returned None"):
        assert run_handler(act.job("")) == 1


def test_a_function_that_is_registered_twice_warns_and_runs_once() -> None:
    def add_one(_: object, next: Any) -> Any:
        return next() + 1

    synod.middleware(add_one)
    with pytest.warns(synod.SynodWarning, match="registered twice"):
        synod.middleware(add_one)
    assert run_handler(act.job("")) == 2
    synod.remove_hook(add_one)
    assert run_handler(act.job("")) == 1


def test_an_unsuitable_function_or_event_name_is_refused_when_it_is_registered() -> None:
    def generator(context: object, next: object) -> Any:
        yield

    unsuitable: list[Any] = [lambda context: None, generator, "name"]
    for function in unsuitable:
        with pytest.raises(TypeError, match=r"takes \(context, next\)"):
            synod.middleware(function)
    with pytest.raises(ValueError, match="succeeded, failed, lost, finished"):
        synod.on_attempt("completed")  # type: ignore[arg-type]


def test_middleware_can_handle_an_error_but_not_a_cancellation_or_a_snooze() -> None:
    @synod.middleware
    def swallow(_: object, next: Any) -> Any:
        with suppress(BaseException):
            return next()
        return 0

    assert run_handler(act.job("raise")) == 0
    with pytest.raises(synod.Cancelled):
        run_handler(act.job("cancel"))
    with pytest.raises(synod.Snoozed):
        run_handler(act.job("snooze"))


def test_every_way_to_submit_passes_the_middleware_once(synod_test_client: TestClient) -> None:
    sizes = []

    @synod.submit_middleware
    def label(submission: synod.Submission, next: Any) -> Any:
        sizes.append(len(submission.jobs))
        for spec in submission.jobs:
            spec["labels"] = {"tenant": "a"}
        return next()

    client, job = synod_test_client, asynchronous.job("")
    path.set("")
    assert client.run(job) == ""
    client.submit(job=synod.Workflow().step("only", job))
    client.submit_many(job for _ in range(2))
    client.submit_many([])
    blocking.delay("")
    asyncio.run(blocking.adelay(""))
    assert sizes == [1, 1, 2, 1, 1]
    assert all(stored.spec["labels"] == {"tenant": "a"} for stored in client.list())
    assert "labels" not in job.spec


def test_a_submit_middleware_that_does_not_submit_is_an_error() -> None:
    synod.submit_middleware(lambda submission, next: ["j1"])
    with pytest.raises(synod.MiddlewareError, match="has not succeeded"):
        TestClient().submit(act.job(""))


def test_many_concurrent_submissions_pass_a_blocking_middleware() -> None:
    synod.submit_middleware(lambda submission, next: next())

    async def submit_all() -> list[Any]:
        client = AsyncTestClient()
        return await asyncio.gather(*(client.submit(act.job("")) for _ in range(100)))

    assert len(set(asyncio.run(submit_all()))) == 100


def test_a_test_client_sends_events_and_logs_a_listeners_error(caplog: pytest.LogCaptureFixture) -> None:
    finished, failed = [], []

    @synod.on_attempt("finished")
    async def on_finished(event: synod.AttemptEvent) -> None:
        finished.append((event.outcome, event.result))

    @synod.on_attempt("failed")
    def on_failed(event: synod.AttemptEvent) -> None:
        failed.append((event.handler, event.payload, event.error_type, event.is_last_try))
        raise OSError("the pager is down")

    client = TestClient(act)
    client.wait(client.submit(act.job("snooze")))
    client.wait(client.submit(act.job("raise", retry={"max_attempts": 2})))
    assert finished == [("snoozed", None), ("succeeded", 1), ("failed", None), ("failed", None)]
    assert failed == [("act", "raise", "KeyError", False), ("act", "raise", "KeyError", True)]
    assert "the pager is down" in caplog.text


@pytest.mark.parametrize("is_async", [False, True])
def test_an_exception_with_frozen_attributes_passes_through_unchanged(is_async: bool) -> None:
    @dataclass(frozen=True)
    class RefusedError(Exception):
        code: int

    def refuse() -> None:
        raise RefusedError(403)

    async def refuse_async() -> None:
        refuse()

    register(("def", "async"), synod.middleware, [])
    function: Any = refuse_async if is_async else refuse
    with pytest.raises(RefusedError):
        run_handler(synod.handler("refuse")(function), None)
