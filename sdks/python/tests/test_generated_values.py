"""A seeded property test: a generated value of a generated type arrives unchanged, or its sender is told."""

from __future__ import annotations

import dataclasses
import enum
import functools
import math
import random
import typing
import uuid
import warnings
from collections.abc import Callable, Sequence
from datetime import date, datetime, timedelta, timezone
from decimal import Decimal
from pathlib import Path
from typing import Annotated, Any, Literal, NamedTuple, NewType, Optional

import pydantic
import pytest
from typing_extensions import TypedDict

import synod
from synod.testing import run_handler

CASES_PER_SEED = 100
MAX_DEPTH = 3

# mypy accepts these only with literal arguments.
create_typed_dict: Any = TypedDict
create_named_tuple: Any = NamedTuple
create_new_type: Any = NewType
create_model: Any = pydantic.create_model
optional: Any = Optional
# The `type` statement creates this class, from Python 3.12 on.
create_alias: Any = getattr(typing, "TypeAliasType", lambda _name, value: value)


class Sample(NamedTuple):
    annotation: Any
    value: Any


class Colour(enum.Enum):
    RED = "red"
    GREEN = "green"


@dataclasses.dataclass
class Animal:
    name: str


@dataclasses.dataclass
class Dog(Animal):
    breed: str


@dataclasses.dataclass
class Price:
    cents: int = dataclasses.field(compare=False)

    def __post_init__(self) -> None:
        self.cents *= 100


class Close(pydantic.BaseModel):
    account: int


class Reopen(pydantic.BaseModel):
    account: int


class Login(pydantic.BaseModel):
    password: pydantic.SecretStr


class Draft(pydantic.BaseModel):
    note: str = pydantic.Field("", exclude=True)


class Square(pydantic.BaseModel, extra="forbid"):
    side: int

    @pydantic.computed_field  # type: ignore[prop-decorator]
    @property
    def area(self) -> int:
        return self.side**2


def ordinary_leaves(dice: random.Random) -> list[Sample]:
    zone = dice.choice([None, timezone.utc, timezone(timedelta(hours=5, minutes=30))])
    number = dice.randint(-(2**70), 2**70) >> dice.randrange(70)
    return [
        Sample(int, number),
        Sample(float, dice.uniform(-1, 1) * 10 ** dice.randint(-30, 30)),
        Sample(bool, dice.random() < 0.5),
        Sample(str, "".join(dice.choices('a7 "\\\n\0é\N{COLLISION SYMBOL}', k=dice.randrange(6)))),
        Sample(Decimal, Decimal(number).scaleb(-dice.randrange(5))),
        Sample(datetime, datetime(2026, 1, 1, tzinfo=zone) + timedelta(seconds=dice.uniform(0, 1e8))),
        Sample(date, date(2026, 1, 1) + timedelta(days=dice.randrange(999))),
        Sample(timedelta, timedelta(milliseconds=dice.randint(-(10**10), 10**10))),
        Sample(uuid.UUID, uuid.UUID(int=dice.getrandbits(128))),
        Sample(Colour, dice.choice(list(Colour))),
        Sample(Literal["a", "b"], dice.choice("ab")),
        Sample(Annotated[int, "a note"], number),
        Sample(int | str, dice.choice([7, "7"])),
        Sample(frozenset[int], frozenset(dice.sample(range(99), 3))),
        Sample(Path, Path("/srv/a b")),
        Sample(pydantic.HttpUrl, pydantic.HttpUrl("https://example.com/a?b=1")),
        Sample(Square, Square(side=dice.randrange(9))),
        Sample(Any, {"a": [None, 1, 1.5, True, "x"]}),
    ]


def risky_leaves(dice: random.Random) -> list[Sample]:
    """Values that JSON or their annotation may not preserve."""
    return [
        Sample(Any, dice.choice(ordinary_leaves(dice)).value),
        Sample(Any, dice.choice([(1, 2), {1}, {1: "a"}, {1: "a", "1": "b"}, b"abc", math.inf, Animal("Rex")])),
        Sample(dice.choice([float, float | None]), math.nan),
        Sample(Decimal, Decimal("Infinity")),
        Sample(str, "half of a pair: \ud83d"),
        Sample(bytes, dice.choice([b"text", b"\xff\xfe"])),
        Sample(Sequence[int], (1, 2)),
        Sample(datetime, datetime(1890, 1, 1, tzinfo=timezone(timedelta(minutes=53, seconds=28)))),
        Sample(date, datetime(2026, 1, 1)),
        Sample(Animal, Dog("Rex", "pug")),
        Sample(Price, Price(3)),
        Sample(Close | Reopen, dice.choice([Close, Reopen])(account=1)),
        Sample(Close | dict[str, int], dice.choice([Close(account=1), {"account": 1}])),
        Sample(uuid.UUID | str, dice.choice([uuid.UUID(int=1), str(uuid.UUID(int=1))])),
        Sample(Login, Login(password=pydantic.SecretStr("hunter2"))),
        Sample(Draft, Draft(note="keep this")),
    ]


def generate(dice: random.Random, leaves: Callable[[random.Random], list[Sample]], depth: int) -> Sample:
    if depth == 0:
        return dice.choice(leaves(dice))
    inner, value = generate(dice, leaves, depth - 1)
    other, other_value = generate(dice, ordinary_leaves, dice.randrange(depth))
    fields = {"first": inner, "second": other}
    values = {"first": value, "second": other_value}
    name = f"Generated{dice.getrandbits(32)}"
    match dice.randrange(11):
        case 0:
            return Sample(list[inner], [value] * dice.randint(1, 3))  # type: ignore[valid-type]
        case 1:
            return Sample(tuple[inner, other], (value, other_value))  # type: ignore[valid-type]
        case 2:
            key = dice.choice(["key", 7, Colour.RED, uuid.UUID(int=7)])
            return Sample(dict[type(key), inner], {key: value})  # type: ignore[misc]
        case 3:
            return Sample(optional[inner], dice.choice([value, value, None]))
        case 4:
            return Sample(list[create_alias(name, inner)], [value])  # type: ignore[misc]
        case 5:
            return Sample(create_new_type(name, list[inner]), [value])  # type: ignore[valid-type]
        case 6:
            return Sample(create_typed_dict(name, fields), values)
        case 7:
            cls = create_named_tuple(name, list(fields.items()))
        case 8:
            cls = dataclasses.make_dataclass(name, fields.items())
        case _:
            direction = dice.choice(["title", "alias", "serialization_alias", "validation_alias"])
            settings: dict[str, Any] = {direction: "firstValue"}
            cls = create_model(name, first=(inner, pydantic.Field(None, **settings)), second=(other, ...))
            return Sample(cls, cls.model_construct(**values))
    return Sample(cls, cls(**values))


def is_identical(sent: Any, arrived: Any) -> bool:
    """Whether two values are equal, and have the same classes throughout. This shares no code with the library."""
    if type(sent) is not type(arrived):
        return False
    if isinstance(sent, pydantic.BaseModel) or dataclasses.is_dataclass(sent):
        return is_identical(sorted(vars(sent).items()), sorted(vars(arrived).items()))
    if isinstance(sent, dict):
        return is_identical(list(sent.items()), list(arrived.items()))
    if isinstance(sent, list | tuple):
        return len(sent) == len(arrived) and all(map(is_identical, sent, arrived))
    return bool(sent == arrived)


def send_as_payload(sample: Sample) -> Any:
    received = []

    def receive(payload: Any) -> None:
        received.append(payload)

    receive.__annotations__["payload"] = sample.annotation
    run_handler(synod.handler("receive")(receive), sample.value)
    return received[0]


def send_as_result(sample: Sample) -> Any:
    def produce() -> Any:
        return sample.value

    produce.__annotations__["return"] = sample.annotation
    return run_handler(synod.handler("produce")(produce), None)


@functools.cache
def samples(seed: int, leaves: Callable[[random.Random], list[Sample]]) -> list[Sample]:
    dice = random.Random(seed)
    return [generate(dice, leaves, dice.randint(0, MAX_DEPTH)) for _ in range(CASES_PER_SEED)]


@pytest.mark.filterwarnings("error::synod.SynodWarning")
@pytest.mark.parametrize("send", [send_as_payload, send_as_result])
@pytest.mark.parametrize("seed", range(4))
def test_an_ordinary_value_arrives_identical_without_a_warning(seed: int, send: Callable[[Sample], Any]) -> None:
    for sample in samples(seed, ordinary_leaves):
        assert is_identical(sample.value, send(sample)), sample


@pytest.mark.parametrize("send", [send_as_payload, send_as_result])
@pytest.mark.parametrize("seed", range(4))
def test_a_sender_is_warned_exactly_when_an_accepted_value_changes(seed: int, send: Callable[[Sample], Any]) -> None:
    outcomes = set()
    for sample in samples(seed, risky_leaves):
        with warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always")
            try:
                arrived = send(sample)
            except (synod.InvalidPayload, synod.InvalidResult, TypeError):
                outcomes.add("refused")
                continue
        was_warned = any(warning.category is synod.SynodWarning for warning in caught)
        assert was_warned != is_identical(sample.value, arrived), (sample, arrived)
        outcomes.add("warned" if was_warned else "identical")
    assert outcomes == {"identical", "warned", "refused"}
