"""How a handler's function is called: with which arguments and options, and whether on an event loop."""

from __future__ import annotations

import asyncio
import functools
import ssl
from collections.abc import Awaitable, Callable
from contextlib import closing
from contextvars import ContextVar
from datetime import timedelta
from typing import Any

import anyio
import pytest
from asgiref.sync import async_to_sync

import synod
from synod.testing import TestClient, run_handler, run_handler_async

pytestmark = pytest.mark.filterwarnings("error::synod.SynodWarning")

CONTEXT = synod.Context(job_id="j1")


def define(function: Any) -> synod.Handler[Any, Any]:
    return synod.handler("test")(function)


def typed_flag(payload: str, force: bool = False) -> Any:
    return force


def typed_limit(payload: str, limit: int | None = None) -> Any:
    return limit


def other_context(payload: str, tls: ssl.SSLContext | None = None) -> Any:
    return tls


def optional_context(payload: str, job: synod.Context | None = None) -> Any:
    return job


def keyword_context(payload: str, force: bool = False, *, job: synod.Context) -> Any:
    return force, job


class Service:
    def remove(self, payload: str, context: synod.Context) -> Any:
        return payload, context


@pytest.mark.parametrize(
    ("function", "expected"),
    [
        (lambda folder, force=False: force, False),
        (lambda folder, context_lines=3: context_lines, 3),
        (lambda folder, *, force=None: force, None),
        (typed_flag, False),
        (typed_limit, None),
        (other_context, None),
        (functools.partial(typed_flag, force=True), True),
        (lambda folder, job: job, CONTEXT),
        (lambda folder, ctx=False: ctx, CONTEXT),
        (lambda folder, *, context: context, CONTEXT),
        (optional_context, CONTEXT),
        (keyword_context, (False, CONTEXT)),
        (Service().remove, ("drafts", CONTEXT)),
        (functools.partial(Service.remove, Service()), ("drafts", CONTEXT)),
        (lambda *arguments: arguments, ("drafts",)),
        (functools.cache(typed_flag), False),
    ],
)
def test_only_a_parameter_for_the_context_gets_the_context(function: Any, expected: object) -> None:
    assert define(function).invoke("drafts", CONTEXT) == expected


@pytest.mark.parametrize(
    ("function", "message", "expected"),
    [
        (lambda folder, force=None: force, "`force` .* gets the context", CONTEXT),
        (lambda folder, *, context=None: context, "`context` .* stays None", None),
        (lambda ctx, folder: ctx, "`ctx` .* gets the payload", "drafts"),
    ],
)
def test_an_unclear_parameter_is_filled_as_before_with_a_warning(function: Any, message: str, expected: object) -> None:
    with pytest.warns(synod.SynodWarning, match=message):
        assert define(function).invoke("drafts", CONTEXT) == expected


def test_an_unbound_method_is_refused() -> None:
    with pytest.raises(TypeError, match="bound method"):
        define(lambda self, payload: None)


def test_a_payload_that_no_parameter_takes_is_reported() -> None:
    with pytest.warns(synod.SynodWarning, match="doesn't get its payload"):
        define(lambda *, folder="all": folder).job({"folder": "drafts"})


def test_a_job_without_a_payload_leaves_the_parameter_at_its_default() -> None:
    handler = define(lambda limit=10: limit)
    client = TestClient(handler)
    assert [client.run(job) for job in (handler.job(), handler.job(None), handler.job(0))] == [10, None, 0]


def test_a_wrapper_with_its_own_parameters_gets_those() -> None:
    def query(database: object, order: int) -> str:
        return f"{order!r} from {database}"

    @functools.wraps(query)
    def with_database(order: int, context: synod.Context) -> str:
        return query(context.job_id, order)

    assert run_handler(define(with_database), 7, CONTEXT) == "7 from j1"
    with pytest.raises(synod.InvalidPayload):
        define(with_database).job("7")


def test_an_option_that_is_none_keeps_the_handlers_default() -> None:
    defaults: Any = {"mode": "atLeastOnce", "timeout": timedelta(seconds=5), "retry": {"max_attempts": 5}}
    handler = synod.handler("charge", **defaults)(lambda: None)
    unset: Any = {"mode": None, "timeout": None, "queue": None, "retry": {"max_attempts": None}}
    client = TestClient()
    spec = client.get(client.submit(handler.job(**unset))).spec
    assert spec == {**defaults, "queue": "default", "handler": {"handler": "charge"}}
    no_filters: Any = {"labels": None, "parent": None}
    assert len(list(client.list(**no_filters))) == 1


def test_changing_a_job_leaves_the_handlers_defaults_alone() -> None:
    handler = synod.handler("charge", retry={"max_attempts": 5})(lambda: None)
    handler.job().spec["retry"]["max_attempts"] = 1
    assert handler.job().spec["retry"] == {"max_attempts": 5}


async def double(number: int) -> int:
    await asyncio.sleep(0)
    return 2 * number


def run_to_end(awaitable: Any) -> Any:
    return asyncio.run(awaitable)


class Runner:
    def complete(self, coroutine: Any) -> Any:
        return asyncio.run(coroutine)


class Blocking:
    def __init__(self, function: Callable[..., Any]) -> None:
        functools.update_wrapper(self, function)
        self.function = function
        self.runner = Runner()

    def __call__(self, *arguments: Any) -> Any:
        return self.runner.complete(self.function(*arguments))


def on_new_loop(number: int) -> int:
    with closing(asyncio.new_event_loop()) as loop:
        return loop.run_until_complete(loop.create_task(double(number)))


def on_any_loop(number: int) -> Any:
    try:
        return asyncio.get_running_loop().create_task(double(number))
    except RuntimeError:
        return asyncio.run(double(number))


class Doubler:
    async def __call__(self, number: int) -> int:
        return await double(number)


def returns_awaitable(number: int) -> Awaitable[int]:
    return double(number)


def wrapping(wrapper: Callable[..., Any]) -> Any:
    return functools.wraps(double)(wrapper)


RUNNERS = {"default": run_to_end}
WRAPPERS = {
    "asyncio.run": wrapping(lambda *arguments: asyncio.run(double(*arguments))),
    "a helper with asyncio.run": wrapping(lambda *arguments: run_to_end(double(*arguments))),
    "a method with asyncio.run": wrapping(lambda *arguments: Runner().complete(double(*arguments))),
    "an object with asyncio.run": Blocking(double),
    "anyio.run": wrapping(lambda *arguments: anyio.run(double, *arguments)),
    "a new loop": wrapping(lambda *arguments: on_new_loop(*arguments)),
    "any loop": wrapping(lambda *arguments: on_any_loop(*arguments)),
    "the coroutine": wrapping(lambda *arguments: double(*arguments)),
    "async_to_sync": wrapping(lambda *arguments: async_to_sync(double)(*arguments)),
    "a runner that is chosen at run time": wrapping(lambda *arguments: RUNNERS["default"](double(*arguments))),
    "a cached value": wrapping(lambda *arguments: 8),
    "no wraps": lambda *arguments: double(*arguments),
    "a declared awaitable": returns_awaitable,
    "a partial": functools.partial(double),
    "an object": Doubler(),
}


@pytest.mark.parametrize("name", WRAPPERS)
def test_a_wrapper_runs_whether_it_awaits_or_returns_the_coroutine(name: str) -> None:
    handler = define(WRAPPERS[name])
    assert run_handler(handler, 4) == 8
    assert asyncio.run(run_handler_async(handler, 4)) == 8


def test_a_handler_is_async_only_if_its_outermost_function_is_an_async_def() -> None:
    assert [name for name, function in WRAPPERS.items() if define(function).is_async] == ["a partial", "an object"]


def test_a_plain_wrapper_that_needs_a_running_loop_is_entered_once_and_gets_advice() -> None:
    calls = []

    def wrapper(number: int) -> Any:
        calls.append(number)
        return asyncio.get_running_loop().create_task(double(number))

    with pytest.raises(RuntimeError, match="make the decorator's wrapper an `async def`"):
        run_handler(define(wrapping(wrapper)), 4)
    assert calls == [4]


def test_a_returned_coroutine_gets_the_context_variables_of_its_wrapper() -> None:
    tenant = ContextVar("tenant", default="none")

    async def read() -> list[str]:
        return [tenant.get(), synod.current_context().job_id]

    def wrapper() -> Any:
        tenant.set("acme")
        return read()

    assert asyncio.run(run_handler_async(define(wrapper), None)) == ["acme", "test"]


def test_a_returned_coroutine_awaits_its_durable_calls() -> None:
    charges = []

    async def order(_: None, context: synod.AsyncContext) -> int:
        assert isinstance(context, synod.AsyncContext)
        await context.step("charge", lambda: charges.append(context.attempt))
        await context.sleep("nap", timedelta(days=1))
        return await context.step("double", lambda: double(4))

    handler = define(functools.wraps(order)(lambda *arguments: order(*arguments)))
    assert TestClient(handler, interrupt_steps=True).run(handler.job()) == 8
    assert charges == [1]
