from __future__ import annotations

import datetime
import enum
import uuid
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Any, Literal, TypedDict

import pydantic
import pytest

from synod.serialization import JsonCodec, parse_result


class Colour(enum.Enum):
    RED = "red"


@dataclass
class Tree:
    colour: Colour
    children: list[Tree] = field(default_factory=list)


class Size(TypedDict):
    width: int


class User(pydantic.BaseModel):
    user_id: int = pydantic.Field(alias="userId", gt=0)


class Group(pydantic.BaseModel):
    name: str


@dataclass
class Invitation:
    user: User | None


@pytest.mark.parametrize(
    ("annotation", "value", "text"),
    [
        (Tree, Tree(Colour.RED, [Tree(Colour.RED)]), '{"colour":"red","children":[{"colour":"red","children":[]}]}'),
        (Size, {"width": 3}, '{"width":3}'),
        (User, User(userId=7), '{"userId":7}'),
        (list[User | Group], [Group(name="a"), User(userId=7)], '[{"name":"a"},{"userId":7}]'),
        (Invitation, Invitation(User(userId=7)), '{"user":{"userId":7}}'),
        (Invitation, Invitation(None), '{"user":null}'),
        (dict[int, tuple[str, bool]], {1: ("é", True)}, '{"1":["é",true]}'),
        (dict[str, object], {"a": [1]}, '{"a":[1]}'),
        (datetime.datetime, datetime.datetime(2026, 1, 2, tzinfo=datetime.timezone.utc), '"2026-01-02T00:00:00Z"'),
        (uuid.UUID, uuid.UUID(int=0), '"00000000-0000-0000-0000-000000000000"'),
        (Decimal, Decimal("0.10"), '"0.10"'),
        (bytes, b"\xff", '"/w=="'),
        (int, 2**70, str(2**70)),
        (str, "42", '"42"'),
        (int | None, None, "null"),
        (None, None, ""),
        (Any, None, ""),
    ],
)
def test_a_value_comes_back_from_its_json(annotation: Any, value: object, text: str) -> None:
    codec: JsonCodec[object] = JsonCodec(annotation)
    assert codec.encode(value) == text.encode()
    assert codec.decode(text.encode()) == value


@pytest.mark.parametrize(
    ("annotation", "data", "message"),
    [
        (Tree, b'{"colour":"red","children":[{"colour":1}]}', r"children\[0\].colour"),
        (Size, b"{}", "width"),
        (User, b'{"userId":0}', "userId"),
        (Invitation, b'{"user":{"userId":0}}', "userId"),
        (int, b"true", "bool"),
        (int, b"", "null"),
        (Literal["a"], b'"b"', "'b'"),
        (Any, b"{'a': 1}", "malformed"),
        (str, b'"\xff"', "(?i)utf-8"),
    ],
)
def test_invalid_data_is_refused_with_the_place_of_the_mistake(annotation: Any, data: bytes, message: str) -> None:
    with pytest.raises(ValueError, match=message):
        JsonCodec(annotation).decode(data)


def test_fields_from_a_newer_producer_are_ignored() -> None:
    assert JsonCodec(Tree).decode(b'{"colour":"red","age":3}') == Tree(Colour.RED)


def test_an_arbitrary_object_is_refused() -> None:
    with pytest.raises(ValueError, match="range has no JSON form"):
        JsonCodec[Any](Any).encode([range(3)])


def test_a_value_that_contains_itself_is_refused() -> None:
    cycle: list[object] = []
    cycle.append(cycle)
    with pytest.raises(ValueError, match="recursion"):
        JsonCodec[Any](Any).encode(cycle)


def test_nan_does_not_reach_a_float_as_null() -> None:
    with pytest.raises(ValueError, match="float"):
        JsonCodec[float](float).encode(float("nan"))


def test_a_commands_result_stays_text_unless_it_is_json() -> None:
    assert [parse_result(text) for text in ("", "42 orders", "NaN", "[1]")] == [None, "42 orders", "NaN", [1]]
