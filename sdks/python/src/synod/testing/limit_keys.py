"""Reads the keys that `limit_key_from` names, by the rules of a cluster."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from typing import Any

from synod.models import JobSpec
from synod.testing._rules import FIELD_RULES
from synod.testing.validation import Json, invalid

_MAX_CHARACTERS = FIELD_RULES["JobSpec"]["limitKey"]["maxCharacters"]
_PATH = re.compile(r"(item|params\.[\w-]+)(\.[\w-]+)*", re.ASCII)


class NoKeyError(Exception):
    """The value at a path can't be a key."""

    def __init__(self, path: str, problem: str) -> None:
        needed = f"limit_key_from needs a number, or one line of 1 to {_MAX_CHARACTERS} characters"
        super().__init__(f"{path} {problem}: {needed}")


def with_key_from_parameter(spec: JobSpec) -> JobSpec:
    """Gives a job the key that it takes from a parameter. The values were checked when the run was submitted."""
    path = spec.get("limit_key_from", "")
    if not path.startswith("params."):
        return spec
    values = _with_defaults(spec.get("params", ()), spec.get("param_values", {}))
    return {**spec, "limit_key": _key_at(path, {"params": values})}


def with_key_from_item(spec: JobSpec, item: str) -> JobSpec:
    """Gives the job of an item the key that it takes from that item. Raises NoKeyError."""
    path = spec.get("limit_key_from", "")
    return {**spec, "limit_key": _key_of_item(path, item)} if path.startswith("item") else spec


def check_limit_keys(job: Json, declared: Sequence[Json], given: Mapping[str, str], prefix: str = "") -> None:
    """Checks the keys of a job, its steps and its `on_failure` job. Nested workflows are left to the cluster."""
    names = {parameter["name"] for parameter in declared}
    values = _with_defaults(declared, given)
    _check_job(job, None, names, values, prefix)
    _check_job(job.get("onFailure", {}), None, names, values, f"{prefix}onFailure.")
    for index, step in enumerate(job.get("workflow", {}).get("steps", ())):
        _check_job(step.get("job", {}), step, names, values, f"{prefix}workflow.steps[{index}].job.")


def _check_job(job: Json, step: Json | None, names: set[str], values: Mapping[str, str], prefix: str) -> None:
    key, path = job.get("limitKey", ""), job.get("limitKeyFrom", "")
    if not path:
        if _names_a_value(key, step, names):
            raise invalid(f"{prefix}limitKey", f"is a constant that all jobs would share: write limit_key_from={key!r}")
        return
    if not _names_a_value(path, step, names):
        problem = "must name a declared parameter, as in params.account, or the item of a step with for_each or items"
        raise invalid(f"{prefix}limitKeyFrom", problem)
    found = None
    try:
        if path.startswith("item"):
            for item in (step or {}).get("items", ()):
                _key_of_item(path, item)
        elif path.split(".")[1] in values:
            found = _key_at(path, {"params": values})
    except NoKeyError as error:
        raise invalid(f"{prefix}limitKeyFrom", f"finds no key, because {error}") from None
    # A response shows both fields, and its spec can be submitted again.
    if key and (step is not None or key != found):
        raise invalid(f"{prefix}limitKey", "is given together with limit_key_from: keep one")


def _names_a_value(path: str, step: Json | None, names: set[str]) -> bool:
    if not _PATH.fullmatch(path):
        return False
    if path.startswith("item"):
        return step is not None and bool(step.get("forEach") or step.get("items"))
    return path.split(".")[1] in names


def _with_defaults(declared: Sequence[Mapping[str, Any]], given: Mapping[str, Any]) -> dict[str, Any]:
    return {**{each["name"]: each["default"] for each in declared if "default" in each}, **given}


def _key_of_item(path: str, item: str) -> str:
    return _key_at(path, {"item": None if item == "null" else item})


def _key_at(path: str, sources: Mapping[str, Any]) -> str:
    value: Any = sources
    for name in path.split("."):
        value = _opened(value)
        try:
            value = value[int(name)] if isinstance(value, list) else value[name]
        except (LookupError, TypeError, ValueError):
            raise NoKeyError(path, "is missing") from None
    if value is None:
        raise NoKeyError(path, "is null")
    if isinstance(_opened(value), (dict, list)):
        raise NoKeyError(path, "is an object or a list")
    key = value if isinstance(value, str) else json.dumps(value)
    if problem := _problem_of(key):
        raise NoKeyError(path, problem)
    return key


def _problem_of(key: str) -> str | None:
    # A coordinator counts the code units of UTF-16.
    length = len(key.encode("utf-16-le", "surrogatepass")) // 2
    if length == 0:
        return "is empty"
    if length > _MAX_CHARACTERS:
        return f"has {length} characters"
    if re.search(r"[\x00-\x1f\x7f]", key):
        return "has a control character"
    return "is not valid Unicode" if re.search(r"[\ud800-\udfff]", key) else None


def _opened(value: Any) -> Any:
    """A path also leads into a string that holds JSON. Numbers stay text, so that they keep their digits."""
    if not isinstance(value, str):
        return value
    try:
        return json.loads(value, parse_int=str, parse_float=str)
    except ValueError:
        return value
