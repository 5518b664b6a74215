"""Copies a child's output to the worker's own, in whole lines that name their job."""

import json
from dataclasses import dataclass, field

from synod.worker.attempt import Attempt
from synod.worker.own_output import OwnOutput

# A longer line is split.
_MAX_LINE_BYTES = 1024 * 1024


@dataclass
class _OpenLine:
    attempt: Attempt | None
    data: bytearray = field(default_factory=bytearray)


class OutputRelay:
    """Serves one child. A line belongs to the attempt that has started it."""

    def __init__(self, output: OwnOutput) -> None:
        self._output = output
        self._open_lines: dict[tuple[int | None, bool], _OpenLine] = {}

    def write(self, attempt: Attempt | None, data: bytes, *, is_stderr: bool, key: int | None = None) -> None:
        """`key` separates the attempts that share a process. It is None for the process's own stdout and stderr."""
        source = (key, is_stderr)
        if line := self._open_lines.get(source):
            head, line_break, data = data.partition(b"\n")
            line.data += head
            if line_break or len(line.data) >= _MAX_LINE_BYTES:
                self._close(source)
        lines, line_break, rest = data.rpartition(b"\n")
        if line_break:
            self._output.write(_labelled(lines, attempt), is_stderr=is_stderr)
        if rest:
            self._open_lines[source] = _OpenLine(attempt, bytearray(rest))

    def end_lines_of(self, attempt: Attempt | None) -> None:
        for source, line in list(self._open_lines.items()):
            if line.attempt is attempt:
                self._close(source)

    def _close(self, source: tuple[int | None, bool]) -> None:
        line = self._open_lines.pop(source)
        self._output.write(_labelled(bytes(line.data), line.attempt), is_stderr=source[1])


def _labelled(lines: bytes, attempt: Attempt | None) -> bytes:
    """`lines` lacks the last line break, and the result has it."""
    if attempt is None:
        return lines + b"\n"
    prefix = f"[{attempt.assignment.job_id}] ".encode()
    if attempt.secret_mask is None and b"{" not in lines:
        return prefix + lines.replace(b"\n", b"\n" + prefix) + b"\n"
    return b"".join(
        (_labelled_json(line, attempt) or prefix + _masked(line, attempt)) + b"\n" for line in lines.split(b"\n")
    )


def _labelled_json(line: bytes, attempt: Attempt) -> bytes | None:
    """Returns None unless the line is a JSON object. The object's own fields are kept as they are."""
    line = line.strip()
    if not (line.startswith(b"{") and line.endswith(b"}")):
        return None
    try:
        fields = json.loads(line)
        if attempt.secret_mask and (masked := attempt.secret_mask.apply_to_json(fields)) != fields:
            line = json.dumps(masked).encode()
    except (ValueError, RecursionError):
        return None
    job_id = attempt.assignment.job_id
    id_key = "jobId" if fields.get("jobId", job_id) == job_id else "synodJobId"
    labels = {id_key: job_id, "attempt": attempt.assignment.attempt}
    added = {key: value for key, value in labels.items() if key not in fields}
    separator = b", " if fields and added else b""
    return line[:-1] + separator + json.dumps(added).encode()[1:]


def _masked(line: bytes, attempt: Attempt) -> bytes:
    if attempt.secret_mask is None:
        return line
    return attempt.secret_mask.apply(line.decode(errors="replace")).encode()
