"""Copies a child's output to the worker's own, in whole lines that name their job."""

import json
from collections.abc import Callable
from dataclasses import dataclass, field

from synod._secret_mask import SecretMask
from synod.worker.core.output.own_output import OwnOutput

# A longer line is split.
_MAX_LINE_BYTES = 1024 * 1024


@dataclass(frozen=True)
class Author:
    """The attempt that a line is about. Its handler has written the line, or a listener for its end."""

    job_id: str
    attempt: int
    secret_mask: SecretMask | None
    """None unless the output may show a secret payload."""


@dataclass
class _OpenLine:
    author: Author | None
    data: bytearray = field(default_factory=bytearray)


class OutputRelay:
    """Serves one child. A line belongs to the attempt that has started it."""

    def __init__(self, output: OwnOutput, mask_of_process: Callable[[], SecretMask | None]) -> None:
        """`mask_of_process` gives the mask for lines without an author."""
        self._output = output
        self._mask_of_process = mask_of_process
        self._open_lines: dict[tuple[int | None, bool], _OpenLine] = {}

    def write(self, author: Author | None, data: bytes, *, is_stderr: bool, key: int | None = None) -> None:
        """`key` separates the attempts that share a process. It is None for the process's own stdout and stderr."""
        source = (key, is_stderr)
        if line := self._open_lines.get(source):
            head, line_break, data = data.partition(b"\n")
            line.data += head
            if line_break or len(line.data) >= _MAX_LINE_BYTES:
                self._close(source)
        lines, line_break, rest = data.rpartition(b"\n")
        if line_break:
            self._write_lines(lines, author, is_stderr)
        if rest:
            self._open_lines[source] = _OpenLine(author, bytearray(rest))

    def end_lines_of(self, author: Author | None) -> None:
        for source, line in list(self._open_lines.items()):
            if line.author is author:
                self._close(source)

    def end_all_lines(self) -> None:
        for source in list(self._open_lines):
            self._close(source)

    def _close(self, source: tuple[int | None, bool]) -> None:
        line = self._open_lines.pop(source)
        self._write_lines(bytes(line.data), line.author, source[1])

    def _write_lines(self, lines: bytes, author: Author | None, is_stderr: bool) -> None:
        if author is None and (mask := self._mask_of_process()):
            lines = mask.apply_to_bytes(lines)
        self._output.write(_labelled(lines, author), is_stderr=is_stderr)


def _labelled(lines: bytes, author: Author | None) -> bytes:
    """`lines` lacks the last line break, and the result has it."""
    if author is None:
        return lines + b"\n"
    prefix = f"[{author.job_id}] ".encode()
    if author.secret_mask is None and b"{" not in lines:
        return prefix + lines.replace(b"\n", b"\n" + prefix) + b"\n"
    return b"".join(
        (_labelled_json(line, author) or prefix + _masked(line, author)) + b"\n" for line in lines.split(b"\n")
    )


def _labelled_json(line: bytes, author: Author) -> bytes | None:
    """Returns None unless the line is a JSON object. The object's own fields are kept as they are."""
    line = line.strip()
    if not (line.startswith(b"{") and line.endswith(b"}")):
        return None
    try:
        fields = json.loads(line)
        if author.secret_mask and (masked := author.secret_mask.apply_to_json(fields)) != fields:
            line = json.dumps(masked).encode()
    except (ValueError, RecursionError):
        return None
    job_id = author.job_id
    id_key = "jobId" if fields.get("jobId", job_id) == job_id else "synodJobId"
    labels = {id_key: job_id, "attempt": author.attempt}
    added = {key: value for key, value in labels.items() if key not in fields}
    separator = b", " if fields and added else b""
    return line[:-1] + separator + json.dumps(added).encode()[1:]


def _masked(line: bytes, author: Author) -> bytes:
    return line if author.secret_mask is None else author.secret_mask.apply_to_bytes(line)
