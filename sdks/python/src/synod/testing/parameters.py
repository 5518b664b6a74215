"""Checks the values of parameters against their declarations. Both are in the JSON of the HTTP API."""

import contextlib
import re
from collections.abc import Mapping, Sequence
from datetime import date

from synod.testing.validation import Json, invalid

_FORMS = {"integer": r"-?\d+", "number": r"-?\d+(\.\d+)?([eE][-+]?\d+)?", "boolean": "true|false"}


def check_values(declared: Sequence[Json], values: Mapping[str, str], field: str) -> None:
    if unknown := values.keys() - {parameter["name"] for parameter in declared}:
        raise invalid(field, f"there is no parameter {min(unknown)!r}")
    for parameter in declared:
        name = parameter["name"]
        if name not in values and "default" not in parameter:
            raise invalid(field, f"the parameter {name!r} needs a value")
        for value in (values.get(name), parameter.get("default")):
            if value is not None and (problem := _problem_of(parameter, value)):
                raise invalid(field, f"the parameter {name!r} {problem}, and can't be {value!r}")


def check_date(text: str | None) -> None:
    if text is not None and not _is_date(text):
        raise invalid("date", f"must be a day of the calendar, such as 2026-12-20, not {text!r}")


def _is_date(text: str) -> bool:
    try:
        return date.fromisoformat(text).isoformat() == text
    except ValueError:
        return False


def _problem_of(parameter: Json, value: str) -> str | None:
    kind = parameter.get("type")
    if (kind in _FORMS and not re.fullmatch(_FORMS[kind], value, re.ASCII)) or (kind == "date" and not _is_date(value)):
        return f"has the type {kind}"
    if parameter.get("enum") and value not in parameter["enum"]:
        return f"must be one of {', '.join(parameter['enum'])}"
    # A pattern is left to the cluster if it has syntax of RE2 that Python lacks, such as `\pL` or `[[:alpha:]]`.
    if (pattern := parameter.get("pattern")) and "[:" not in pattern:
        with contextlib.suppress(re.error):
            return None if re.fullmatch(pattern, value, re.ASCII) else f"must match the pattern {pattern}"
    return None
