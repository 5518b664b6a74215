"""Typed dicts with `ReadOnly` or `extra_items`, and sentinels."""

import builtins
import sys
import typing
from dataclasses import make_dataclass
from datetime import date
from typing import Any

import msgspec
import pytest
import typing_extensions
from typing_extensions import NotRequired, ReadOnly

import synod
from synod.serialization import JsonCodec
from synod.serialization._pydantic import has_pydantic
from synod.testing import TestClient

pytestmark = pytest.mark.filterwarnings("error::UserWarning", "error::synod.SynodWarning")

needs_recent_pydantic = pytest.mark.skipif(not has_pydantic("2.12"), reason="these typed dicts need pydantic 2.12")

DAY = date(2027, 1, 1)


@pytest.fixture(params=[typing_extensions, *([typing] if sys.version_info >= (3, 15) else [])])
def typed_dict(request: pytest.FixtureRequest) -> Any:
    return request.param.TypedDict


def echo_task(annotation: Any) -> Any:
    def echo(value: Any) -> Any:
        return value

    echo.__annotations__ = {"value": annotation, "return": annotation}
    return synod.task(echo, name="echo")


def assert_round_trip(annotation: Any, value: object) -> None:
    """Sends the value as an argument and back as a result: alone, in a list, and in a field."""
    holder = make_dataclass("Holder", [("content", annotation)])
    for outer, sent in [(annotation, value), (list[annotation], [value]), (holder, holder(value))]:
        assert TestClient().run(echo_task(outer).job(sent)) == sent


@needs_recent_pydantic
def test_a_read_only_field_arrives_in_its_type(typed_dict: Any) -> None:
    trip = typed_dict("Trip", {"start": ReadOnly[date], "end": NotRequired[ReadOnly[date]]})
    assert_round_trip(trip, {"start": DAY})
    assert_round_trip(trip, {"start": DAY, "end": DAY})


@needs_recent_pydantic
def test_declared_and_inherited_extra_items_arrive_in_their_type(typed_dict: Any) -> None:
    holidays: Any = typed_dict("Holidays", {"year": int}, extra_items=date)

    class LocalHolidays(holidays):  # type: ignore[misc]
        city: str

    assert_round_trip(holidays, {"year": 2027, "new_year": DAY})
    with pytest.raises(synod.InvalidPayload):
        echo_task(holidays).job({"year": 2027, "new_year": "soon"})

    local = {"year": 2027, "city": "Bern", "new_year": DAY}
    if has_pydantic("2.14.4"):
        assert_round_trip(LocalHolidays, local)
    else:
        with pytest.raises(synod.InvalidPayload, match="install pydantic"):
            echo_task(LocalHolidays).job(local)


@needs_recent_pydantic
def test_without_pydantic_extra_items_are_sent_as_plain_values_or_refused(
    typed_dict: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setitem(sys.modules, "pydantic", None)
    task = echo_task(typed_dict("Bag", {"size": int}, extra_items=object))
    assert TestClient().run(task.job({"size": 1, "apples": 2})) == {"size": 1, "apples": 2}
    with pytest.raises(synod.InvalidPayload, match="install pydantic"):
        task.job({"size": 1, "packed": DAY})


def test_an_ordinary_typed_dict_needs_no_pydantic(typed_dict: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "pydantic", None)
    assert_round_trip(typed_dict("Trip", {"start": date}), {"start": DAY})


@pytest.mark.skipif(sys.version_info < (3, 15), reason="sentinels need Python 3.15")
def test_a_sentinel_is_refused_with_a_remedy_that_works() -> None:
    missing = vars(builtins)["sentinel"]("MISSING")
    change = make_dataclass("Change", [("name", str | missing)])
    with pytest.raises(TypeError, match="the sentinel MISSING"):
        JsonCodec(change)
    for name in (missing, "Ann"):
        with pytest.raises(synod.InvalidPayload, match=r"the sentinel MISSING .* msgspec\.UNSET"):
            echo_task(change).job(change(name))

    remedied = make_dataclass("Change", [("name", str | msgspec.UnsetType, msgspec.UNSET)])
    assert_round_trip(remedied, remedied())
