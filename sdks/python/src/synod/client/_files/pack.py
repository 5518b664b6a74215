"""Writes local files into a gzipped tar. The coordinator checks the archive's names and links."""

import io
import os
import tarfile
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path, PurePosixPath

from synod.client._files.credentials import refuse_credentials
from synod.client._files.notices import HEAD_BYTES, environment_of
from synod.client._files.select import Entry, refused, select_entries, too_large
from synod.client._tls import FilePath
from synod.errors import InvalidArgumentError

_MIB = 1024 * 1024
_MAX_ARCHIVE_BYTES = 8 * _MIB
_MAX_UNPACKED_BYTES = 64 * _MIB
_TAR_TYPES = {"file": tarfile.REGTYPE, "link": tarfile.SYMTYPE, "directory": tarfile.DIRTYPE}


@dataclass(frozen=True)
class PackedFiles:
    archive: bytes
    heads: dict[PurePosixPath, bytes]
    """The first bytes of each file."""


def path_list(paths: Iterable[FilePath]) -> list[str]:
    if isinstance(paths, str | bytes | os.PathLike):
        raise InvalidArgumentError.for_wrong_type("paths", "a list of paths, such as ['extract.py', 'lib/']", paths)
    return [os.fspath(path) for path in paths]


def pack_files(paths: Sequence[str], cwd: FilePath) -> PackedFiles:
    """Pack files and directories, which keep their paths relative to `cwd`. Raises InvalidArgumentError."""
    directory = Path(os.path.abspath(cwd))
    try:
        entries = select_entries(directory, paths)
        _refuse_linked_environment(entries)
        refuse_credentials(directory, entries)
        if sum(entry.size for entry in entries) > _MAX_UNPACKED_BYTES:
            raise too_large(f"the files exceed the limit of {_MAX_UNPACKED_BYTES // _MIB} MiB when unpacked", entries)
        packed = _write_archive(directory, entries)
    except OSError as error:
        raise _unreadable(error) from error
    if len(packed.archive) > _MAX_ARCHIVE_BYTES:
        raise too_large(f"the files exceed the limit of {_MAX_ARCHIVE_BYTES // _MIB} MiB when compressed", entries)
    return packed


def _refuse_linked_environment(entries: Sequence[Entry]) -> None:
    """A virtual environment links to this machine's Python. The link would be refused, but a copy is no remedy."""
    absolute_links = [entry.path for entry in entries if entry.target.startswith("/")]
    for entry in entries:
        directory = environment_of(entry.path)
        if directory and any(link.is_relative_to(directory) for link in absolute_links):
            raise refused(
                directory,
                "is a virtual environment, which works only where it was created: leave it out with a .gitignore, "
                "and install the packages on the worker or use an image",
            )


def _write_archive(directory: Path, entries: Sequence[Entry]) -> PackedFiles:
    output = io.BytesIO()
    heads = {}
    with tarfile.open(fileobj=output, mode="w:gz", compresslevel=6, encoding="utf-8") as archive:
        for entry in entries:
            content = b""
            if entry.kind == "file":
                content = (directory / entry.path).read_bytes()
                heads[entry.path] = content[:HEAD_BYTES]
            header = tarfile.TarInfo(str(entry.path))
            header.type = _TAR_TYPES[entry.kind]
            header.mode = 0o644 if entry.kind == "file" and not entry.is_executable else 0o755
            header.linkname = entry.target
            header.size = len(content)
            archive.addfile(header, io.BytesIO(content))
    return PackedFiles(output.getvalue(), heads)


def _unreadable(error: OSError) -> InvalidArgumentError:
    path = str(error.filename)
    if not isinstance(error, FileNotFoundError):
        problem = f"can't be read ({error.strerror}): check it, or leave it out"
    elif "*" in path or "?" in path:
        problem = "doesn't exist, and patterns aren't expanded: name the files or their directory"
    else:
        problem = "doesn't exist: check the path"
    return InvalidArgumentError(f"{path!r} {problem}", reason="BUNDLE_PATH_UNREADABLE")
