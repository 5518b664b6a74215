"""Applies `.gitignore` files, without needing git.

The package `pathspec` selects other files than git. With the lines `secrets/` and `!src/`, it would send `src/secrets`.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

_TOKEN = re.compile(r"\\.|\*+|\[[!^]?\]?(?:\[:\w+:\]|\\.|[^\]\\])*\]|.")
_CLASS_MEMBER = re.compile(r"\[:\w+:\]|\\.|.")
_ANY_DEPTH = re.compile(r"\*{2,}")
_TRAILING_SPACES = re.compile(r"(\\.)| +$")
_NAMED_CLASSES = {
    "[:alnum:]": "a-zA-Z0-9",
    "[:alpha:]": "a-zA-Z",
    "[:blank:]": r" \t",
    "[:cntrl:]": r"\x00-\x1f\x7f",
    "[:digit:]": "0-9",
    "[:graph:]": "!-~",
    "[:lower:]": "a-z",
    "[:print:]": " -~",
    "[:punct:]": r"!-/:-@\[-`{-~",
    "[:space:]": r"\s",
    "[:upper:]": "A-Z",
    "[:xdigit:]": "0-9a-fA-F",
}


@dataclass(frozen=True)
class _Pattern:
    """One line of a `.gitignore`. `expression` matches paths that are relative to `directory`."""

    directory: Path
    expression: re.Pattern[str]
    is_exception: bool
    only_directories: bool


@dataclass(frozen=True)
class IgnoreRules:
    """The patterns that apply to the entries of one directory. The last pattern that matches decides.

    A user's global excludes and `.git/info/exclude` are not read, so that a commit gives the same files everywhere.
    """

    directory: Path
    patterns: tuple[_Pattern, ...]

    @classmethod
    def of(cls, directory: Path) -> IgnoreRules:
        """Return the rules for an absolute path. Inside a git repository, they include those of its parents."""
        root = next(filter(_is_repository_root, (directory, *directory.parents)), directory)
        return cls(root, _read_patterns(root)).enter(directory.relative_to(root).parts)

    def enter(self, names: Iterable[str]) -> IgnoreRules:
        """Return the rules for a subdirectory. If it is ignored itself, that isn't held against its entries."""
        directory, patterns = self.directory, self.patterns
        for name in names:
            directory /= name
            inherited = () if _is_repository_root(directory) else patterns
            patterns = inherited + _read_patterns(directory)
        return IgnoreRules(directory, patterns)

    def ignores(self, name: str, *, is_directory: bool) -> bool:
        parts = (*self.directory.parts, name)
        for pattern in reversed(self.patterns):
            path = "/".join(parts[len(pattern.directory.parts) :])
            if (is_directory or not pattern.only_directories) and pattern.expression.fullmatch(path):
                return not pattern.is_exception
        return False


def _is_repository_root(directory: Path) -> bool:
    return os.path.lexists(directory / ".git")


def _read_patterns(directory: Path) -> tuple[_Pattern, ...]:
    file = directory / ".gitignore"
    # Git doesn't follow a link of that name either.
    if os.path.islink(file) or not os.path.isfile(file):
        return ()
    lines = file.read_text(encoding="utf-8-sig", errors="replace").split("\n")
    return tuple(pattern for line in lines if (pattern := _parse(line, directory)))


def _parse(line: str, directory: Path) -> _Pattern | None:
    line = _TRAILING_SPACES.sub(lambda match: match[1] or "", line)
    glob = line.removeprefix("!").removesuffix("/")
    if not glob or line.startswith("#"):
        return None
    # A pattern without a slash matches at any depth.
    *parents, name = (glob.removeprefix("/") if "/" in glob else f"**/{glob}").split("/")
    source = "".join("(?:[^/]+/)*" if _ANY_DEPTH.fullmatch(parent) else f"{_translate(parent)}/" for parent in parents)
    source += ".+" if _ANY_DEPTH.fullmatch(name) else _translate(name)
    try:
        expression = re.compile(source, re.DOTALL)
    except re.error:
        # A reversed range such as `[z-a]` is invalid.
        return None
    return _Pattern(directory, expression, is_exception=line.startswith("!"), only_directories=line.endswith("/"))


def _translate(glob: str) -> str:
    """Convert the pattern for one name to a regular expression."""
    return "".join(map(_translate_token, _TOKEN.findall(glob)))


def _translate_token(token: str) -> str:
    if token.startswith("*"):
        return "[^/]*"
    if token == "?":
        return "[^/]"
    if token in ("[", "\\"):
        # In git, a pattern with an unclosed bracket or a final backslash matches nothing.
        return "(?!)"
    if token.startswith("[") and len(token) > 2:
        is_negated = token[1] in "!^"
        members = _CLASS_MEMBER.findall(token[2:-1] if is_negated else token[1:-1])
        source = "".join(_NAMED_CLASSES.get(each, "-" if each == "-" else re.escape(each[-1])) for each in members)
        return f"[^/{source}]" if is_negated else f"[{source}]"
    return re.escape(token[-1])
