from __future__ import annotations

import functools
import json
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from datetime import date, timedelta
from typing import TYPE_CHECKING, Any, TypedDict
from uuid import UUID

import pytest
from typing_extensions import Unpack

import synod
from synod.handlers import find_handlers
from synod.testing import run_handler
from synod.testing.run import run_encoded

if TYPE_CHECKING:
    import decimal as numbers
    from pathlib import PurePosixPath

    from _typeshed import StrPath

pytestmark = pytest.mark.filterwarnings("error")

DAY = date(2026, 12, 20)


@dataclass
class Size:
    width: int


class Extras(TypedDict, total=False):
    day: date


def payload_of(job: synod.HandlerJob[Any]) -> Any:
    return json.loads(job.spec["handler"]["payload"])


def receive(task: synod.Task[..., Any], payload: str, item: str | None = None) -> Any:
    """Runs a job that another program, or another version of this one, has submitted."""
    return task.decode_result(run_encoded(task, payload.encode(), synod.Context(job_id="j1", item=item)))


@synod.task
def every_kind(a: int = 1, b: int = 2, /, c: int = 3, *rest: date, d: Size | None = None, **more: UUID) -> str:
    return repr((a, b, c, rest, d, more))


@synod.task
def add(x: int, y: int = 10) -> int:
    return x + y


@pytest.mark.parametrize(
    ("args", "kwargs"),
    [
        ((), {}),
        ((5,), {}),
        ((), {"c": 5}),
        ((5, 6, 7, DAY, DAY), {"d": Size(4), "other": UUID(int=1)}),
        ((5,), dict.fromkeys(["a", "b", "rest", "more", "self", "$item", "**a"], UUID(int=2))),
    ],
)
def test_a_job_gives_the_function_what_a_direct_call_does(args: Any, kwargs: Any) -> None:
    assert run_handler(every_kind.job(*args, **kwargs)) == every_kind(*args, **kwargs)


def test_the_payload_has_the_given_arguments_by_name_and_no_defaults() -> None:
    assert payload_of(add.job(1)) == {"x": 1}
    assert payload_of(every_kind.job()) == {}
    assert payload_of(every_kind.job(1, 2, 3, DAY, other=UUID(int=0))) == {
        "a": 1,
        "b": 2,
        "c": 3,
        "rest": ["2026-12-20"],
        "other": "00000000-0000-0000-0000-000000000000",
    }


@pytest.mark.parametrize(
    ("payload", "expected"),
    [
        ("", "(1, 2, 3, (), None, {})"),
        ('{"b": 5}', "(1, 5, 3, (), None, {})"),
        ('{"rest": ["2026-12-20"]}', "(1, 2, 3, (datetime.date(2026, 12, 20),), None, {})"),
    ],
)
def test_another_program_may_leave_out_any_argument_that_has_a_default(payload: str, expected: str) -> None:
    assert receive(every_kind, payload) == expected


@pytest.mark.parametrize(
    ("payload", "message"),
    [
        ('{"x": 1, "removed": 2}', "has no parameter `removed`"),
        ('{"y": 1}', "`x` is missing"),
        ('{"x": "1"}', "argument `x`: Expected `int`"),
        ("[1, 2]", "a JSON object with the arguments by name"),
        ("text", "a JSON object with the arguments by name"),
    ],
)
def test_a_waiting_job_that_no_longer_fits_the_function_fails_and_says_why(payload: str, message: str) -> None:
    with pytest.raises(synod.InvalidPayload, match=message):
        receive(add, payload)


def test_parameters_may_have_the_names_of_options() -> None:
    @synod.task(queue="mail")
    def send(queue: str, delay: int, context: dict[str, int], secret_payload: bool) -> str:
        return f"{queue} {delay} {context} {secret_payload}"

    job = send.with_options(delay=timedelta(hours=1)).job(queue="q", delay=5, context={"a": 1}, secret_payload=True)
    assert run_handler(job) == "q 5 {'a': 1} True"
    assert (job.spec["queue"], job.spec["delay"]) == ("mail", timedelta(hours=1))
    assert "secret_payload" not in job.spec["handler"]


def test_an_argument_without_an_annotation_is_plain_json_and_warns_if_it_changes() -> None:
    @synod.task
    def describe(value):  # type: ignore[no-untyped-def]
        return repr(value)

    assert run_handler(describe.job({"a": [None]})) == "{'a': [None]}"
    assert run_handler(describe.job(None)) == "None"
    with pytest.warns(synod.SynodWarning, match="value is sent as date, but arrives as str"):
        describe.job(DAY)


def test_imports_under_type_checking_convert_arguments_too() -> None:
    from decimal import Decimal
    from pathlib import PurePosixPath as Path

    @synod.task
    def charge(amounts: list[numbers.Decimal], receipt: PurePosixPath) -> PurePosixPath:
        return receipt / str(sum(amounts))

    assert run_handler(charge.job([Decimal("1.10"), Decimal("2")], Path("a"))) == Path("a/3.10")


def test_an_annotation_that_exists_only_for_type_checkers_allows_only_plain_values() -> None:
    from pathlib import Path

    @synod.task(name="echo")
    def echo(path: StrPath) -> StrPath:
        return path

    assert find_handlers([echo]) == {"echo": echo}
    assert run_handler(echo.job("a")) == "a"
    with pytest.raises(synod.InvalidPayload, match=r"`path`: only plain JSON values.*_typeshed"):
        echo.job(Path("a"))


def test_loose_annotations_of_existing_code_work() -> None:
    @synod.task
    def loose(days: Iterable[date], limit: int = None, **extras: Unpack[Extras]) -> str:  # type: ignore[assignment]  # noqa: RUF013
        return f"{[day.year for day in days]} {limit} {extras['day'].month}"

    assert run_handler(loose.job([DAY], None, day=DAY)) == "[2026] None 12"  # type: ignore[arg-type]


def test_a_decorated_function_keeps_its_name_and_signature() -> None:
    def doubled(function: Callable[..., int]) -> Callable[..., int]:
        @functools.wraps(function)
        def wrapper(*args: Any, **kwargs: Any) -> int:
            return 2 * function(*args, **kwargs)

        return wrapper

    @synod.task
    @doubled
    def year(day: date) -> int:
        return day.year

    assert year.name.endswith(".year")
    assert payload_of(year.job(DAY)) == {"day": "2026-12-20"}
    assert run_handler(year.job(DAY)) == 4052


def test_a_secret_task_marks_its_jobs_and_hides_the_details_of_errors() -> None:
    secret = synod.task(name="secret", secret_payload=True)(add.function)
    assert secret.with_options(queue="other").job(1).spec["handler"]["secret_payload"]
    assert add.with_options(secret_payload=True).job(1).spec["handler"]["secret_payload"]
    with pytest.raises(synod.InvalidPayload, match=r"^the secret payload is not what secret takes$"):
        secret.job("hunter2")


@pytest.mark.parametrize(
    ("name", "item", "expected"),
    [("text", "7", "'7'"), ("number", "7", "7"), ("size", '{"width":7}', "Size(width=7)")],
)
def test_the_item_of_a_step_is_converted_by_the_parameters_annotation(name: str, item: str, expected: str) -> None:
    @synod.task
    def show(text: str = "", number: int = 0, size: Size | None = None) -> str:
        return repr(text or number or size)

    context = synod.Context(job_id="j1", item=item)
    assert run_handler(show.job(**{name: synod.ITEM}), context=context) == expected


def test_an_item_is_refused_where_it_has_no_meaning() -> None:
    with pytest.raises(TypeError, match="only in a workflow"):
        add.delay(synod.ITEM)
    with pytest.raises(synod.InvalidPayload, match="for one parameter"):
        add.job(synod.ITEM, synod.ITEM)
    with pytest.raises(synod.InvalidPayload, match="not a step with `for_each`"):
        run_handler(add.job(synod.ITEM))
