"""Finds the files, links and directories that a list of paths stands for."""

import os
import stat
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path, PurePosixPath
from typing import Literal

from synod.client._files.ignore import IgnoreRules
from synod.errors import InvalidArgumentError

_MAX_ENTRIES = 10_000
_LARGEST_FILES_NAMED = 5
_MAX_NAMED_PATHS = 10
_ROOT = PurePosixPath()

_Outcome = Literal["added", "ignored", "skipped"]


@dataclass(frozen=True)
class Entry:
    """A file, link or directory. `path` is relative to the bundle's root."""

    kind: Literal["file", "link", "directory"]
    path: PurePosixPath
    size: int = 0
    is_executable: bool = False
    target: str = ""
    is_named: bool = False
    """Whether a file was named, and not only found in a directory."""


def select_entries(directory: Path, paths: Sequence[str]) -> list[Entry]:
    """Return the entries, sorted by path, without reading any content. `directory` must be absolute."""
    selector = _Selector(directory.resolve(strict=True))
    # Sorting makes the result independent of the order in which overlapping paths were named.
    for path in sorted(_path_in_bundle(directory, path) for path in paths):
        selector.add_named(path)
    if not selector.entries:
        raise InvalidArgumentError("there are no files to send: name at least one", reason="BUNDLE_EMPTY")
    entries = (selector.entries[path] for path in sorted(selector.entries))
    return [replace(entry, is_named=True) if entry.path in selector.named_files else entry for entry in entries]


def refused(path: object, problem: str) -> InvalidArgumentError:
    return InvalidArgumentError(f"{str(path)!r} {problem}", reason="BUNDLE_PATH_REFUSED")


def list_paths(paths: Sequence[object]) -> str:
    """List the first paths for a message, and count the others."""
    named = ", ".join(map(str, paths[:_MAX_NAMED_PATHS]))
    return f"{named} and {len(paths) - _MAX_NAMED_PATHS} more" if len(paths) > _MAX_NAMED_PATHS else named


def too_large(excess: str, entries: Iterable[Entry]) -> InvalidArgumentError:
    largest = sorted(entries, key=lambda entry: entry.size, reverse=True)[:_LARGEST_FILES_NAMED]
    names = ", ".join(f"{str(entry.path)!r} ({entry.size:,} bytes)" for entry in largest)
    return InvalidArgumentError(
        f"{excess}, and the largest are {names}: name fewer files, list some in a .gitignore, "
        "or let the agent download large ones with `fetch`",
        reason="BUNDLE_TOO_LARGE",
    )


def _path_in_bundle(directory: Path, named: str) -> PurePosixPath:
    if not named:
        raise refused(named, "is not a path: write '.' for the whole directory")
    absolute = Path(os.path.normpath(directory / named))
    if not absolute.is_relative_to(directory):
        raise refused(named, f"is outside {directory}: only files in or below that directory can be sent")
    return PurePosixPath(absolute.relative_to(directory).as_posix())


def _is_git_directory(name: str) -> bool:
    return name.lower() == ".git"


class _Selector:
    def __init__(self, root: Path) -> None:
        self.entries: dict[PurePosixPath, Entry] = {}
        self.named_files: set[PurePosixPath] = set()
        self._root = root
        self._rules = IgnoreRules.of(root)

    def add_named(self, named: PurePosixPath) -> None:
        """A named path is sent even if it is ignored. If it is a link, its target is sent under its name."""
        status = (self._root / named).stat()
        target = (self._root / named).resolve()
        if not target.is_relative_to(self._root):
            raise refused(named, f"leads out of {self._root} through a link: replace the link with a copy")
        real_path = PurePosixPath(target.relative_to(self._root).as_posix())
        if any(map(_is_git_directory, (*named.parts, *real_path.parts))):
            raise refused(named, "is part of a git repository's own data: leave '.git' out")
        # A directory that was added before may have brought a link that leads here. That link stays a link.
        path = real_path if self._passes_through_link(named) else named

        if stat.S_ISREG(status.st_mode):
            self._add_file(path, status)
            self.named_files.add(path)
        elif not stat.S_ISDIR(status.st_mode):
            raise refused(named, "is not a file or a directory: leave it out")
        elif self._add_directory(path, self._rules.enter(real_path.parts)) == "ignored":
            message = f"a .gitignore leaves out everything in {str(named)!r}: name the files that you want to send"
            raise InvalidArgumentError(message, reason="BUNDLE_PATH_IGNORED")

    def _add_directory(self, path: PurePosixPath, rules: IgnoreRules) -> _Outcome:
        """A directory that has only ignored contents is left out, because a fresh checkout wouldn't have it."""
        names = [name for name in os.listdir(self._root / path) if not _is_git_directory(name)]
        outcomes = {self._add_found(path / name, rules) for name in names}
        if "ignored" in outcomes and "added" not in outcomes:
            return "ignored"
        if path != _ROOT:
            self._add(Entry("directory", path))
        return "added"

    def _add_found(self, path: PurePosixPath, rules: IgnoreRules) -> _Outcome:
        """Sockets, pipes and devices are skipped, as git skips them."""
        status = (self._root / path).lstat()
        if rules.ignores(path.name, is_directory=stat.S_ISDIR(status.st_mode)):
            return "ignored"
        if stat.S_ISDIR(status.st_mode):
            return self._add_directory(path, rules.enter([path.name]))
        if stat.S_ISREG(status.st_mode):
            self._add_file(path, status)
        elif stat.S_ISLNK(status.st_mode):
            self._add(Entry("link", path, target=os.readlink(self._root / path)))
        else:
            return "skipped"
        return "added"

    def _add_file(self, path: PurePosixPath, status: os.stat_result) -> None:
        self._add(Entry("file", path, size=status.st_size, is_executable=bool(status.st_mode & stat.S_IXUSR)))

    def _add(self, entry: Entry) -> None:
        try:
            f"{entry.path}{entry.target}".encode()
        except UnicodeEncodeError:
            raise refused(entry.path, "has a name that is not UTF-8: rename it or leave it out") from None
        self.entries[entry.path] = entry
        if len(self.entries) > _MAX_ENTRIES:
            raise too_large(f"there are more than {_MAX_ENTRIES:,} files and directories", self.entries.values())

    def _passes_through_link(self, path: PurePosixPath) -> bool:
        return any(each in self.entries and self.entries[each].kind == "link" for each in (path, *path.parents))
