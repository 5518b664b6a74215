"""Warns of files that won't work on a worker, by their names and first bytes."""

import re
from collections.abc import Iterator, Mapping
from pathlib import PurePosixPath

from synod._warnings import warn_once
from synod.client._files.select import list_paths

HEAD_BYTES = 4096
"""How much of each file is looked at."""

_LFS_POINTER = re.compile(rb"version https://git-lfs\.github\.com/spec/v1\r?\n")
_SHELL_LINE = re.compile(rb"#!.*[/ ](ba|da|a|k|z)?sh\b")
_BYTE_ORDER_MARK = re.compile(rb"^(\xef\xbb\xbf|\xff\xfe|\xfe\xff)")


def environment_of(path: PurePosixPath) -> PurePosixPath | None:
    """Return the directory of the virtual environment that a file marks."""
    if path.name == "pyvenv.cfg":
        return path.parent
    return path.parent.parent if path.parts[-2:] == ("conda-meta", "history") else None


def warn_of_files(heads: Mapping[PurePosixPath, bytes]) -> None:
    """Warn once for each kind of notice. `heads` has the first bytes of each file."""
    environments = [directory for path in heads if (directory := environment_of(path))]
    found = {"the virtual environment {}, which works only where it was created: leave it out": environments}
    for path, head in heads.items():
        # A virtual environment has to go as a whole, so its files aren't named one by one.
        if not any(path.is_relative_to(directory) for directory in environments):
            for notice in _notices_of(path, head):
                found.setdefault(notice, []).append(path)

    for notice, paths in found.items():
        if paths:
            message = f"upload_files sends {notice.format(list_paths(paths))}"
            warn_once(message, message)


def _notices_of(path: PurePosixPath, head: bytes) -> Iterator[str]:
    if _LFS_POINTER.match(head):
        yield "a Git LFS pointer in place of {}: run git lfs pull, or use fetch"
    text = _BYTE_ORDER_MARK.sub(b"", head)
    if path.suffix in (".sh", ".bash", ".ksh", ".zsh") or _SHELL_LINE.match(text):
        if text != head:
            yield "{} with a byte-order mark (BOM), which breaks a script: save as UTF-8 without BOM"
        if b"\r\n" in text:
            yield "{} with Windows line ends (CRLF), which break a script: save with LF"
