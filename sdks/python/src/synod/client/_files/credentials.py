"""Decides which files hold credentials, by the rule of `libs/bundles/src/credentials.ts`."""

import os
import re
from collections.abc import Iterable, Sequence
from pathlib import Path

from synod.client._files.select import Entry, list_paths
from synod.errors import InvalidArgumentError

SEARCHED_BYTES = 65_536
"""How much of each file is searched. A private key may follow a long chain of certificates."""

CREDENTIAL_PATHS = (
    r"/(\.env[._-][^/]+|\.env~|[^/]*\.env|\.envrc)$",
    r"/(\.netrc|\.pgpass|\.pypirc|\.git-credentials|\.vault-token)$",
    r"/(\.aws/credentials|\.kube/config|\.docker/config\.json)$",
    r"/(credentials|secrets)\.(json|ya?ml|toml)$",
    r"\.(p12|pfx)$",
    r"/(cluster\.key|secrets\.key|\.synod/cluster\.json)$",
    r"/\.config/synod/(contexts|local)/[^/]+\.(yaml|json)$",
    r"/\.cache/synod/sessions/[^/]+$",
)
"""The paths of files that usually hold credentials. The last three patterns are for Synod's own."""

EXAMPLE_PATHS = (r"[./_-](example|sample|template|tmpl|tpl|j2|schema|dist|defaults)(\.env)?$", r"\.(md|rst)$")
"""The paths of templates and documentation, which show the form of credentials without having any."""

CREDENTIAL_FORMS = (r"-----BEGIN [A-Z ]*PRIVATE KEY( BLOCK)?-----(\s|\\[rn])+[\w+/]", r""":_authToken=["']?[\w-]""")
"""The beginning of a private key in PEM, also inside JSON, and the token in an `.npmrc`. An example may have these."""

CREDENTIAL_VALUES = (
    r"-----BEGIN [A-Z ]*PRIVATE KEY-----(\s|\\[rn])+[A-Za-z\d+/]{64}",
    r"(?<![\w-])synod_(?=[\w-]{0,42}[A-Z])(?=[\w-]{0,42}[a-z])[\w-]{43}(?![\w-])",
)
"""A whole line of a private key, and an access token of Synod. These count in an example too."""

_DATA_DIRECTORY_FILES = ("cluster.key", "dev.json")
"""The files by which the data directory of `synod dev` is recognized, whatever its name."""


def refuse_credentials(directory: Path, entries: Sequence[Entry]) -> None:
    """Refuse the files with credentials that were selected only because they are in a directory."""
    if paths := _find_credentials(directory, entries):
        raise InvalidArgumentError(
            f"what looks like credentials is not sent with its folder: {list_paths(paths)}. Leave that out with a "
            ".gitignore, and pass passwords as secrets. To send such a file anyway, name it in addition to its folder",
            reason="BUNDLE_HAS_CREDENTIALS",
        )


def _find_credentials(directory: Path, entries: Sequence[Entry]) -> list[str]:
    """A cluster's data directory has secret values in its log, and stands for all of its files."""
    # The disk is asked, because a .gitignore may leave out the key and still let the log through.
    data_directories = [
        parent
        for parent in sorted({entry.path.parent for entry in entries})
        if all((directory / parent / name).exists() for name in _DATA_DIRECTORY_FILES)
    ]
    link_targets = _targets_of_credential_links(directory, entries)
    found = set()
    for entry in entries:
        if entry.kind != "file" or entry.is_named:
            continue
        data_directory = next((each for each in data_directories if entry.path.is_relative_to(each)), None)
        if data_directory is not None:
            found.add(f"{data_directory}/")
        elif _holds_credentials(directory / entry.path, link_targets):
            found.add(str(entry.path))
    return sorted(found)


def _targets_of_credential_links(directory: Path, entries: Sequence[Entry]) -> set[Path]:
    """A link is sent without content, but the target of a link such as `.env` has the credentials."""
    links = (directory / entry.path for entry in entries if entry.kind == "link")
    return {
        Path(os.path.realpath(link))
        for link in links
        if _matches(CREDENTIAL_PATHS, link.as_posix()) and not _matches(EXAMPLE_PATHS, link.as_posix())
    }


def _holds_credentials(path: Path, link_targets: set[Path]) -> bool:
    """`path` is absolute, so `.aws/credentials` is also found if the base directory is `.aws`, or a link to it."""
    with path.open("rb") as file:
        text = file.read(SEARCHED_BYTES).decode("latin-1")
    if _matches(CREDENTIAL_VALUES, text):
        return True
    if not text or _matches(EXAMPLE_PATHS, path.as_posix()):
        return False
    real_path = path.resolve()
    return (
        _matches(CREDENTIAL_PATHS, path.as_posix())
        or _matches(CREDENTIAL_PATHS, real_path.as_posix())
        or real_path in link_targets
        or _matches(CREDENTIAL_FORMS, text)
    )


def _matches(patterns: Iterable[str], text: str) -> bool:
    return any(re.search(pattern, text, re.ASCII) for pattern in patterns)
