from __future__ import annotations

import functools
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import timedelta
from types import ModuleType
from typing import Any

import pytest
from typing_extensions import assert_type

import synod
import synod.client
import synod.errors
from synod.handlers import find_handlers


@synod.handler("resize", queue="images", priority=1)
def resize(payload: Resize, context: synod.Context) -> str:
    return f"{payload.id} in {context.job_id}"


@synod.handler("double")
async def double(number: int) -> int:
    return 2 * number


@synod.handler("ping")
def ping() -> None:
    pass


@synod.remote_handler("email")
def email(address: str) -> str:
    raise NotImplementedError


@dataclass
class Resize:
    id: int


def test_a_jobs_options_override_the_handlers() -> None:
    assert resize.job(Resize(id=7), priority=5, delay=timedelta(seconds=5)).spec == {
        "queue": "images",
        "priority": 5,
        "delay": timedelta(seconds=5),
        "handler": {"handler": "resize", "payload": b'{"id":7}'},
    }


def test_a_job_knows_the_type_of_its_result() -> None:
    assert assert_type(double.job(1).decode_result(b"2"), int) == 2
    assert assert_type(email.job("a").decode_result(b'"sent"'), str) == "sent"
    assert assert_type(ping.job(), synod.HandlerJob[None]).spec["handler"]["payload"] == b""


def test_the_unquoted_string_of_an_untyped_typescript_handler_is_accepted() -> None:
    assert email.decode_result(b"sent to a") == "sent to a"


def test_a_wrong_payload_is_refused_before_it_is_submitted() -> None:
    with pytest.raises(synod.InvalidPayload, match=r"resize.*\$\.id"):
        resize.job(Resize(id="7"))  # type: ignore[arg-type]
    with pytest.raises(synod.InvalidPayload):
        resize.job()  # type: ignore[call-arg]


def test_a_wrong_result_is_refused_on_both_sides() -> None:
    with pytest.raises(synod.InvalidResult):
        double.encode_result("2")  # type: ignore[arg-type]
    with pytest.raises(synod.InvalidResult):
        double.decode_result(b'"2"')


def test_a_definition_can_make_its_payloads_secret_unless_a_job_says_otherwise() -> None:
    def charge(card: int) -> None: ...

    local = synod.handler("charge", secret_payload=True)(charge)
    remote = synod.remote_handler("charge", secret_payload=True)(charge)
    for definition in (local, remote):
        assert definition.job(1).spec == {"handler": {"handler": "charge", "payload": b"1", "secret_payload": True}}
        assert definition.job(1, secret_payload=False).spec == {"handler": {"handler": "charge", "payload": b"1"}}


def test_the_error_for_a_secret_payload_has_no_details() -> None:
    assert double.job(1, secret_payload=True).spec["handler"]["secret_payload"]
    with pytest.raises(synod.InvalidPayload, match=r"^the secret payload is not what double takes$") as raised:
        double.decode_payload(b'"hunter2"', secret=True)
    assert raised.value.__suppress_context__


def test_a_function_gets_only_the_arguments_that_it_takes() -> None:
    context = synod.Context(job_id="j1")
    assert resize.invoke(Resize(id=7), context) == "7 in j1"
    assert ping.invoke(None, context) is None


def test_a_decorated_function_keeps_its_types() -> None:
    @functools.wraps(double.function)
    def traced(*arguments: Any) -> Any:
        return double.function(*arguments)

    wrapped: synod.Handler[Any, Any] = synod.handler("traced")(traced)
    with pytest.raises(synod.InvalidPayload):
        wrapped.job("one")


def test_a_modules_handlers_are_found_but_remote_ones_are_not() -> None:
    module = ModuleType("tasks")
    vars(module).update(resize=resize, alias=resize, email=email)
    assert find_handlers([module, ping]) == {"resize": resize, "ping": ping}


def test_two_handlers_cannot_share_a_name() -> None:
    with pytest.raises(ValueError, match="two handlers are named 'ping'"):
        find_handlers([ping, synod.handler("ping")(lambda: None)])


def test_mistakes_in_a_definition_are_explained() -> None:
    class Local:
        pass

    def three(a: int, b: int, c: int) -> None: ...
    def add(x: int, y: int) -> None: ...
    def context_first(context: synod.Context) -> None: ...
    def unresolved(payload: Local) -> None: ...
    def generator() -> Iterator[int]:
        yield 1

    advice: dict[Any, str] = {
        three: "one dataclass",
        add: "one dataclass",
        context_first: "context comes second",
        unresolved: "top level",
        generator: "is a generator",
    }
    for function, message in advice.items():
        with pytest.raises(TypeError, match=message):
            find_handlers([synod.handler("mistake")(function)])
    with pytest.raises(TypeError, match="needs a name"):
        synod.handler(three)  # type: ignore[arg-type]


def test_importing_the_package_loads_no_heavy_library() -> None:
    program = "import sys, synod; print({'anyio', 'grpc', 'pydantic', 'pytest'} & set(sys.modules))"
    assert subprocess.check_output([sys.executable, "-c", program], text=True) == "set()\n"


def test_every_public_name_is_exported() -> None:
    assert {*synod.errors.__all__, *synod.client.__all__} <= set(synod.__all__)
    assert all(hasattr(synod, name) for name in synod.__all__)
