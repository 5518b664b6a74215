"""Reads texts that have no annotation: the results of any kind of job and parameters."""

from __future__ import annotations

import json
import re
from typing import Any

import msgspec

#: JavaScript's Number.MAX_SAFE_INTEGER. A float holds every integer up to this one.
_MAX_SAFE_INTEGER = 2**53 - 1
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
