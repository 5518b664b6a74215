"""Reads texts that have no annotation: the results of any kind of job, parameters, and JSON for other languages."""

from __future__ import annotations

import json
import re
from typing import Any

import msgspec

from synod.serialization._differences import Comparison, Difference

#: JavaScript's Number.MAX_SAFE_INTEGER, which has 16 digits. A float holds every integer up to this one.
_MAX_SAFE_INTEGER = 2**53 - 1
_SIXTEEN_DIGITS = re.compile(rb"\d{16}")
_SURROGATE_ESCAPE = re.compile(r"\\ud[89a-f]", re.IGNORECASE)


def parse_result(text: str) -> Any:
    """Parses the result of any kind of job. Text that is not JSON stays text, and an empty result is None."""
    if not text:
        return None
    try:
        return msgspec.json.decode(text)
    except msgspec.DecodeError:
        if not _SURROGATE_ESCAPE.search(text):
            return text
    # JavaScript writes half a surrogate pair, as from a string that was cut short, as JSON that msgspec refuses.
    try:
        return json.loads(text)
    except ValueError:
        return text


def parse_number(text: str) -> int | float:
    """Parses a parameter of the type `number`. An integer that a float would round stays an int."""
    number = float(text)
    return int(text) if abs(number) > _MAX_SAFE_INTEGER and text.lstrip("+-").isdigit() else number


def large_integers_in(data: bytes) -> list[Difference]:
    """Finds the integers in JSON that a JavaScript program can't hold exactly."""
    if not _SIXTEEN_DIGITS.search(data):
        return []
    without_large = json.loads(data, parse_int=lambda text: int(text) if abs(int(text)) <= _MAX_SAFE_INTEGER else 0)
    problem = "is an integer beyond 2**53, which a TypeScript handler would round: send it as a str"
    differences = Comparison(list).run(json.loads(data), without_large)
    return [difference._replace(problem=problem) for difference in differences]
