"""Finds the progress updates in a job's output."""

import json
import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from synod._progress_values import VALUE_MARKER
from synod.models import LogChunk

_LINE = re.compile(rb"\[progress (\d{1,3}(?:\.\d+)?)%\](?: (.*))?")
_MAX_LINE_BYTES = 16_384
"""An unfinished line is no longer buffered once it exceeds this length."""


@dataclass(frozen=True, kw_only=True)
class Progress:
    """What an attempt reported with `context.progress`, or by printing a line such as `[progress 40%] 4 of 10`."""

    fraction: float
    """The completed share of the work, from 0 to 1."""
    text: str
    attempt: int
    time: datetime | None = None
    """When the progress was reported. None if the time is no longer known."""
    part: str | None = None
    """In a workflow or an array, the child job that reported it."""
    value: Any = None
    """The JSON value that was reported with this update, if any."""


class ProgressReader:
    """Joins the chunks of a job's stdout to lines, for each of its child jobs separately."""

    def __init__(self) -> None:
        self._unfinished_lines: dict[tuple[str | None, int], bytes] = {}

    def feed(self, chunk: LogChunk) -> Iterator[Progress]:
        if chunk.stream != "stdout":
            return
        source = (chunk.part, chunk.attempt)
        start = self._unfinished_lines.pop(source, b"")
        if chunk.truncated:
            start = b""
        *lines, rest = (start + chunk.data).split(b"\n")
        if 0 < len(rest) <= _MAX_LINE_BYTES:
            self._unfinished_lines[source] = rest

        position = chunk.position - len(start)
        for line in lines:
            head, value = _split_value(line)
            if (match := _LINE.fullmatch(head)) and float(match[1]) <= 100:
                yield Progress(
                    fraction=float(match[1]) / 100,
                    text=(match[2] or b"").decode(errors="replace"),
                    attempt=chunk.attempt,
                    time=_time_at(chunk, position),
                    part=chunk.part,
                    value=value,
                )
            position += len(line) + 1


def _split_value(line: bytes) -> tuple[bytes, Any]:
    head, marker, text = line.rpartition(VALUE_MARKER.encode())
    if marker:
        with suppress(ValueError, RecursionError):
            return head, json.loads(text)
    return line, None


def _time_at(chunk: LogChunk, position: int) -> datetime | None:
    earlier = [mark for mark in chunk.times if mark.position <= position] or chunk.times[:1]
    return earlier[-1].time if earlier else None
