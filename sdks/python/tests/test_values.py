"""Values arrive as they were sent, or their sender is told which field changes."""

from __future__ import annotations

import enum
import importlib
import ipaddress
import math
import sys
import uuid
from collections import Counter, OrderedDict, defaultdict, deque
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from pathlib import Path
from types import MappingProxyType, ModuleType
from typing import Annotated, Any, Generic, Literal, TypeVar

import pydantic
import pytest
from pydantic import BaseModel, Field
from typing_extensions import TypeAliasType

import synod
from synod.client._encode import encode, encode_query
from synod.serialization import parse_result
from synod.testing import TestClient, run_handler

pytestmark = pytest.mark.filterwarnings("error::synod.SynodWarning")

Item = TypeVar("Item")


class Name(str):
    pass


class Metres(float):
    pass


class Moment(datetime):
    pass


class Level(int, enum.Enum):
    HIGH = 3


class Queue(str, enum.Enum):
    MAIL = "mail"


@dataclass
class Animal:
    name: str


@dataclass
class Dog(Animal):
    breed: str


@dataclass
class Plant:
    height: int


@dataclass
class Person:
    name: str


class Purge(BaseModel, extra="forbid"):
    dry_run: bool = Field(False, serialization_alias="dryRun")
    keep_days: int = Field(0, validation_alias="keepDays")


PURGE = Purge.model_validate({"dry_run": True, "keepDays": 90})


class Close(BaseModel):
    account: int


class Reopen(BaseModel):
    account: int


class Rename(BaseModel):
    kind: Literal["rename"] = "rename"
    name: str


Command = TypeAliasType("Command", Close | Rename)


@dataclass
class Batch:
    commands: list[Command]


class Page(BaseModel, Generic[Item]):
    items: list[Item]


class Account(BaseModel):
    password: pydantic.SecretStr | None = None
    note: str = Field("", exclude=True)
    cents: int = 0
    _session: str = ""

    @pydantic.field_validator("cents")
    @classmethod
    def from_euros(cls, euros: int) -> int:
        return euros * 100


class Draft(BaseModel):
    note: str = Field(exclude=True)


@pydantic.dataclasses.dataclass
class Upload:
    content: bytes


def taking(annotation: Any) -> synod.Handler[Any, Any]:
    def take(payload: Any) -> None: ...

    take.__annotations__["payload"] = annotation
    return synod.handler("take")(take)


def arrival(annotation: Any, value: object) -> Any:
    handler = taking(annotation)
    return handler.decode_payload(handler.job(value).spec["handler"]["payload"])


def import_source(source: str, folder: Path, monkeypatch: pytest.MonkeyPatch) -> ModuleType:
    name = f"module_{uuid.uuid4().hex}"
    (folder / f"{name}.py").write_text(source)
    monkeypatch.syspath_prepend(folder)
    return importlib.import_module(name)


@pytest.mark.parametrize(
    ("annotation", "value"),
    [
        (Purge, PURGE),
        (Command, Rename(name="a")),
        (Batch, Batch([Close(account=1), Rename(name="a")])),
        (Animal | Plant, Plant(3)),
        (list[Animal | Dog], [Dog("Rex", "pug"), Animal("Tom")]),
        (Upload, Upload(b"text")),
        (pydantic.HttpUrl, pydantic.HttpUrl("https://example.com/a")),
        (Name, Name("a")),
        (Metres, Metres(1.5)),
        (Path, Path("a/b")),
        (ipaddress.IPv4Address, ipaddress.IPv4Address("192.0.2.1")),
        (deque[Animal], deque([Animal("Rex")])),
        (OrderedDict[int, str], OrderedDict({2: "b", 1: "a"})),
        (Counter[str], Counter("aab")),
        (int, 1234567890123456789),
    ],
)
def test_a_value_arrives_equal_and_in_its_class(annotation: Any, value: object) -> None:
    arrived = arrival(annotation, value)
    assert (arrived, type(arrived)) == (value, type(value))


@pytest.mark.parametrize(
    ("annotation", "value", "expected"),
    [
        (dict[str, str], {Name("a"): Name("b")}, {"a": "b"}),
        (Any, [Metres(1.5), Queue.MAIL, defaultdict(int, a=1)], [1.5, "mail", {"a": 1}]),
        (dict[str, int], MappingProxyType({"a": 1}), {"a": 1}),
        (datetime, Moment(2026, 1, 2, tzinfo=timezone.utc), datetime(2026, 1, 2, tzinfo=timezone.utc)),
        (float, 2, 2.0),
        (Animal, {"name": "Rex"}, Animal("Rex")),
        (Purge, {"dry_run": True, "keepDays": 90}, PURGE),
        (Page[int], Page(items=[1]), Page[int](items=[1])),
        (tuple[int, uuid.UUID], [1, str(uuid.UUID(int=1))], (1, uuid.UUID(int=1))),
    ],
)
def test_a_conversion_that_loses_nothing_is_silent(annotation: Any, value: object, expected: object) -> None:
    assert arrival(annotation, value) == expected


class Pet(pydantic.BaseModel):
    name: str


class Cat(Pet):
    lives: int


class Owner(pydantic.BaseModel):
    pet: Pet


class Session(pydantic.BaseModel):
    token: pydantic.SecretStr = pydantic.Field(default=pydantic.SecretStr(""), exclude=True)


def with_session() -> Account:
    account = Account(note="")
    account._session = "hunter2"
    return account


@pytest.mark.parametrize(
    ("annotation", "value", "message"),
    [
        (list[Animal], [Dog("Rex", "pug")], r"payload\[0\] is sent as Dog, but arrives as Animal, without breed"),
        (Any, Owner(pet=Cat(name="Tom", lives=9)), r"payload\.pet\.lives does not arrive"),
        (Account, Account(password=pydantic.SecretStr("hunter2"), note=""), r"payload\.password .*secret_payload"),
        (Any, {"mean": math.nan}, r"payload\['mean'\] is NaN"),
        (dict[str, list[Animal]], {"pets": [Dog("Rex", "pug")]}, "without breed"),
        (Any, {1: "a", "1": "a"}, r"payload\[1\] is lost"),
        (float, 2**53 + 1, "arrives as float"),
        (bytes, "abcd", "arrives as bytes"),
    ],
)
def test_a_payload_that_would_lose_content_is_refused_with_its_field(
    annotation: Any, value: object, message: str
) -> None:
    with pytest.raises(synod.InvalidPayload, match=message) as caught:
        taking(annotation).job(value)
    assert "hunter2" not in str(caught.value)


def test_a_tasks_argument_and_a_message_that_would_lose_content_are_refused() -> None:
    class Login(pydantic.BaseModel):
        key: pydantic.SecretBytes

    @synod.task
    def feed(animal: Animal) -> None: ...

    with pytest.raises(synod.InvalidPayload, match="without breed"):
        feed.job(Dog("Rex", "pug"))
    with pytest.raises(synod.InvalidArgumentError, match="asterisks"):
        TestClient().send("j1", "login", {"as": Login(key=pydantic.SecretBytes(b"hunter2"))})


@dataclass
class Credentials:
    password: pydantic.SecretStr


SECRET = pydantic.SecretStr("hunter2")
SECRETS_OUTSIDE_MODELS = [
    (pydantic.SecretStr, SECRET),
    (pydantic.SecretBytes, pydantic.SecretBytes(b"hunter2")),
    (pydantic.SecretStr | None, SECRET),
    (str, SECRET),
    (Any, SECRET),
    (Any, {"password": SECRET}),
    (Any, {SECRET: 1}),
    (dict[str, pydantic.SecretStr], {"password": SECRET}),
    (set[pydantic.SecretStr], {SECRET}),
    (Credentials, Credentials(SECRET)),
]


def returning(annotation: Any, value: object) -> Callable[[], Any]:
    def function() -> Any:
        return value

    function.__annotations__ = {"return": annotation}
    return function


@pytest.mark.parametrize(("annotation", "value"), SECRETS_OUTSIDE_MODELS)
def test_a_secret_outside_a_model_is_refused_in_a_payload(annotation: Any, value: object) -> None:
    with pytest.raises(synod.InvalidPayload, match="asterisks"):
        taking(annotation).job(value)


@pytest.mark.parametrize(("annotation", "value"), SECRETS_OUTSIDE_MODELS)
def test_a_secret_in_a_result_is_stored_as_asterisks_with_a_warning(annotation: Any, value: object) -> None:
    handler = synod.handler("rotate")(returning(annotation, value))
    with pytest.warns(synod.SynodWarning) as caught:
        data = handler.encode_result(value) or b""
    messages = " ".join(str(warning.message) for warning in caught)
    assert "asterisks" in messages
    assert b"**********" in data
    assert "hunter2" not in messages + data.decode()


def test_a_step_that_returns_a_secret_gives_its_handler_asterisks() -> None:
    @synod.task
    def rotate() -> str:
        secret = synod.current_context().step("create", returning(pydantic.SecretStr, SECRET))
        return str(secret.get_secret_value())

    with pytest.warns(synod.SynodWarning, match="step 'create': result is a secret"):
        assert TestClient().run(rotate.job()) == "**********"


def test_a_secret_result_that_its_annotation_reveals_on_purpose_is_stored() -> None:
    revealed = Annotated[pydantic.SecretStr, pydantic.PlainSerializer(lambda secret: secret.get_secret_value())]
    assert synod.handler("rotate")(returning(revealed, SECRET)).encode_result(SECRET) == b'"hunter2"'


def test_a_secret_that_its_model_reveals_on_purpose_is_sent() -> None:
    class Login(pydantic.BaseModel):
        password: pydantic.SecretStr

        @pydantic.field_serializer("password", when_used="json")
        def reveal(self, password: pydantic.SecretStr) -> str:
            return password.get_secret_value()

    login = Login(password=pydantic.SecretStr("hunter2"))
    assert arrival(Login, login) == login
    with pytest.warns(synod.SynodWarning, match="arrives as dict"):
        assert arrival(Any, login) == {"password": "hunter2"}


@pytest.mark.parametrize(
    ("annotation", "value", "message"),
    [
        (Any, {"size": (1, 2)}, r"payload\['size'\] is sent as tuple, but arrives as list"),
        (Any, {1: "a"}, "payload has int keys"),
        (set[int], [1, 1], "another value"),
        (Animal, {"name": "Rex", "nmae": "Max"}, r"payload\.nmae does not arrive"),
        (Account, Account(note="hunter2"), r"payload\.note arrives with another value"),
        (Account, Account(cents=3, note=""), r"payload\.cents .* validator"),
        (Account, with_session(), r"payload\._session .* private"),
        (Session, Session(token=pydantic.SecretStr("hunter2")), r"payload\.token arrives with another value"),
    ],
)
def test_a_declared_change_is_reported_at_the_senders_line(annotation: Any, value: object, message: str) -> None:
    with pytest.warns(synod.SynodWarning, match=message) as caught:
        arrival(annotation, value)
    assert [warning.filename for warning in caught] == [__file__]
    assert "hunter2" not in str(caught[0].message)


def test_each_cause_is_reported_once() -> None:
    handler = taking(Any)
    with pytest.warns(synod.SynodWarning) as caught:
        for number in range(5):
            handler.job({"rows": [None] * number + [{1}] * 9, "by_id": {f"{number}": (1,)}})
    assert len(caught) == 2


def test_the_warning_for_a_secret_payload_quotes_no_key() -> None:
    with pytest.warns(synod.SynodWarning, match=r"payload\[…\] is sent as tuple"):
        taking(Any).job({"hunter2": ()}, secret_payload=True)


def test_one_way_aliases_keep_the_keys_that_other_languages_read() -> None:
    job = taking(Purge).job(PURGE)
    assert job.spec["handler"]["payload"] == b'{"dryRun":true,"keep_days":90}'


def test_a_payload_that_would_be_taken_for_another_model_is_refused() -> None:
    with pytest.raises(synod.InvalidPayload, match=r"sent as Reopen, but arrives as Close.*Literal"):
        taking(Close | Reopen).job(Reopen(account=1))
    with pytest.raises(synod.InvalidPayload, match=r"sent as Person, but arrives as Animal.*Literal"):
        taking(Animal | Person).job(Person("Ann"))


def test_a_changed_result_is_reported_at_its_handler_and_fails_nothing() -> None:
    @synod.handler("decide")
    def decide() -> Close | Reopen:
        return Reopen(account=1)

    with pytest.warns(synod.SynodWarning, match="'decide': result is sent as Reopen") as caught:
        assert decide.encode_result(decide.function()) == b'{"account":1}'
    assert (caught[0].filename, caught[0].lineno) == (__file__, decide.function.__code__.co_firstlineno)


def test_a_large_integer_is_sent_to_a_remote_handler_with_all_its_digits() -> None:
    @synod.remote_handler("remote")
    def remote(payload: dict[str, int | str]) -> None: ...

    assert remote.job({"id": -(2**53) - 1}).spec["handler"]["payload"] == b'{"id":-9007199254740993}'


def test_a_handler_can_read_the_exact_text_of_its_payload() -> None:
    @synod.handler("text")
    def text(payload: Any, context: synod.Context) -> str:
        return context.payload_text

    spec: Any = {"handler": {"handler": "text", "payload": b"[ 0.12345678901234567890 ]"}}
    assert TestClient(text).run(spec) == "[ 0.12345678901234567890 ]"
    assert run_handler(text, "é") == '"é"'


def test_items_are_checked_for_losses_and_signals_like_payloads() -> None:
    job = taking(None).job()
    synod.Workflow().step("fine", job, for_each=[Animal("Rex"), (1, 2), PURGE, None])
    with pytest.warns(synod.SynodWarning, match=r"step 'each': for_each\.note does not arrive"):
        synod.Workflow().step("each", job, for_each=[Draft(note="a")])
    with pytest.raises(synod.InvalidArgumentError, match=r"data\['score'\] is NaN"):
        TestClient().signal("j1.approve", {"score": math.nan})


def test_parameters_and_filters_carry_the_values_of_enums_and_all_digits() -> None:
    @synod.handler("share")
    def share(payload: None, context: synod.Context) -> Any:
        return context.params["share"]

    job = share.job(params=[{"name": "share", "type": "number"}], param_values={"share": 1234567890123456789})
    assert TestClient(share).run(job) == 1234567890123456789
    assert encode("JobSpec", {"param_values": {"level": Level.HIGH}}) == {"paramValues": {"level": "3"}}
    assert str(encode_query("ListOptions", {"queue": Queue.MAIL})["queue"]) == "mail"


def test_an_earlier_result_with_half_a_surrogate_pair_is_still_parsed() -> None:
    assert parse_result('{"text":"cut \\ud83d"}') == {"text": "cut \ud83d"}


def test_a_job_keeps_the_values_that_it_was_built_with() -> None:
    payload, labels = [1], {"day": "1"}
    command: Any = {"exec": {"command": "echo", "args": ["1"]}}
    job = taking(list[int]).job(payload, labels=labels, delay=timedelta(0))
    flow = synod.Workflow(labels=labels).step("one", command)
    payload[0], labels["day"], command["exec"]["args"][0] = 2, "2", "2"
    assert (job.spec["handler"]["payload"], job.spec["labels"], flow.spec["labels"]) == (
        b"[1]",
        {"day": "1"},
        {"day": "1"},
    )
    assert flow.jobs["one"] == {"exec": {"command": "echo", "args": ["1"]}}


def test_a_generator_may_yield_one_changing_dict(synod_client: synod.Client) -> None:
    def jobs() -> Iterator[Any]:
        spec: dict[str, Any] = {"handler": {"handler": "reused-dict"}}
        for priority in (1, 2):
            spec["priority"] = priority
            yield spec

    for client in (TestClient(), synod_client):
        job_ids = client.submit_many(jobs())
        assert [client.get(job_id).spec["priority"] for job_id in job_ids] == [1, 2]
        for job_id in job_ids:
            client.cancel(job_id)


@pytest.mark.skipif(sys.version_info < (3, 12), reason="the `type` statement needs Python 3.12")
def test_type_statements_may_be_generic_or_recursive(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    source = "type Pair[T] = tuple[T, T]\ntype Json = int | list[Json] | dict[str, Json]\n"
    module = import_source(source, tmp_path, monkeypatch)
    assert arrival(module.Pair[Close], (Close(account=1), Close(account=2)))[1] == Close(account=2)
    assert arrival(module.Pair[Animal], (Animal("a"), Animal("b")))[1] == Animal("b")
    assert arrival(module.Json, {"a": [1, {"b": []}]}) == {"a": [1, {"b": []}]}


FORWARD_ANNOTATIONS = """
import functools
from dataclasses import dataclass
from typing import TYPE_CHECKING
import synod
if TYPE_CHECKING:
    from synod import Context

def traced(function):
    @functools.wraps(function)
    def wrapper(*arguments):
        return function(*arguments)
    return wrapper

@synod.handler("first")
@traced
def first(orders: list[Order], job: Context | None = None) -> Order | None:
    return Order(orders[0].id + job.attempt)

@dataclass
class Order:
    id: int
"""


def test_annotations_may_name_later_classes_and_imports_for_type_checkers(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    prefixes = ["from __future__ import annotations"] + ([""] if sys.version_info >= (3, 14) else [])
    for prefix in prefixes:
        module = import_source(prefix + FORWARD_ANNOTATIONS, tmp_path, monkeypatch)
        assert run_handler(module.first, [module.Order(1)]) == module.Order(2)


def test_none_is_refused_where_leaving_an_option_out_is_drastic() -> None:
    unset: Any = None
    client = TestClient()
    with pytest.raises(synod.InvalidArgumentError, match="for_: is None"):
        client.queues.pause("mail", for_=unset)
    with pytest.raises(synod.InvalidArgumentError, match="for_: is None"):
        client.queues.pause_key("mail", "acme", for_=unset)
    with pytest.raises(synod.InvalidArgumentError, match="cron: is None"):
        client.schedules.set("nightly", cron=unset, job=taking(None).job())
