from collections import deque
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Annotated, Any, NoReturn, TypeVar

import pydantic
import pytest

import synod
from synod.tasks import import_handlers


class Warehouse: ...


class Code(str): ...


class Model(pydantic.BaseModel):
    url: pydantic.HttpUrl


@dataclass
class Delivery:
    to: Warehouse


@dataclass
class Tree:
    children: "list[Tree]"
    model: Model
    stored_in: Warehouse | None = None


def problems_of(annotation: Any) -> list[str]:
    def restock(where: Any, optional: Any = None) -> Any: ...

    restock.__annotations__ = dict.fromkeys(["where", "optional", "return"], annotation)
    return [problem.partition(",")[0] for problem in synod.task(restock, name="restock")._impossible_annotations()]


@pytest.mark.parametrize(
    "annotation",
    [
        Warehouse,
        "Warehouse",
        Annotated[Warehouse, "text"],
        list[Warehouse],
        dict[str, Warehouse],
        tuple[int, Warehouse],
        Delivery,
        Callable[[], int],
        type[int],
    ],
)
def test_an_annotation_that_needs_a_class_without_a_json_form_is_reported(annotation: Any) -> None:
    assert problems_of(annotation) == [
        "no value fits the parameter `where` of restock",
        "no value fits the result of restock",
    ]


@pytest.mark.parametrize("annotation", [Any, object, None, Code, Path, Model, Tree, deque[int], Iterable[int]])
def test_a_supported_annotation_is_not_reported(annotation: Any) -> None:
    assert problems_of(annotation) == []


@pytest.mark.parametrize("annotation", [Warehouse | None, Warehouse | int, "Undefined", NoReturn, TypeVar("T")])
def test_an_annotation_with_which_a_task_can_work_is_not_reported(annotation: Any) -> None:
    assert problems_of(annotation) == []


def test_a_worker_warns_of_a_handler_and_still_offers_it(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "rotation.py").write_text("import synod\n@synod.handler('rotate')\ndef rotate(by: complex): ...")
    monkeypatch.syspath_prepend(tmp_path)
    with pytest.warns(synod.SynodWarning, match="the payload of rotate, because complex has no JSON form"):
        assert list(import_handlers(["rotation"])) == ["rotate"]
