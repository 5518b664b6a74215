import json
import re
from pathlib import Path
from typing import Any

import pytest

import synod
from synod.client._files import credentials
from synod.client._files.pack import pack_files

BUNDLES = Path(__file__).parents[4] / "libs/bundles"
CASES = json.loads((BUNDLES / "testdata/credential-cases.json").read_text())


@pytest.mark.parametrize("case", CASES, ids=lambda case: case["claim"])
def test_the_same_files_are_refused_as_in_typescript(tmp_path: Path, case: dict[str, Any]) -> None:
    for name, content in case["files"].items():
        path = tmp_path / name
        path.parent.mkdir(parents=True, exist_ok=True)
        if isinstance(content, str):
            path.write_text(content)
        else:
            path.symlink_to(content["link"])
    paths, cwd = case.get("paths", ["."]), tmp_path / case.get("cwd", ".")
    if case["refused"]:
        with pytest.raises(synod.InvalidArgumentError, match=re.escape(f"folder: {', '.join(case['refused'])}. ")):
            pack_files(paths, cwd)
    else:
        assert pack_files(paths, cwd).heads


def test_the_rule_has_the_same_patterns_as_in_typescript() -> None:
    source = (BUNDLES / "src/credentials.ts").read_text()
    lists = re.findall(r"^const (\w+) = \[\s*(/.*?/),?\s*\];$", source, re.MULTILINE | re.DOTALL)
    in_typescript = {
        name: tuple(literal[1:-1].replace(r"\/", "/") for literal in re.split(r",\s+", literals))
        for name, literals in lists
    }
    in_python = {name: value for name, value in vars(credentials).items() if name.startswith(("CREDENTIAL", "EXAMPLE"))}
    assert in_typescript == in_python
    assert f"const SEARCHED_BYTES = {credentials.SEARCHED_BYTES:_};" in source


def test_upload_files_refuses_a_folder_with_credentials_until_they_are_named(
    client: synod.Client, tmp_path: Path
) -> None:
    (tmp_path / ".env").write_text("PASSWORD=made-up")
    with pytest.raises(synod.InvalidArgumentError) as refusal:
        client.upload_files(["."], cwd=tmp_path)
    assert refusal.value.reason == "BUNDLE_HAS_CREDENTIALS"
    assert client.upload_files([".", ".env"], cwd=tmp_path)[0]["paths"] == [".", ".env"]
