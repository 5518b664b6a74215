import os
import shlex
import subprocess
from pathlib import Path

import pytest

import synod
from synod.client._files.select import select_entries
from synod.testing import LocalCluster

IGNORE_PATTERNS = [
    "#comment",
    "*.log",
    "!keep.log",
    "/top",
    "build/",
    "docs/**/*.tmp",
    "cache/**",
    "data[0-9].csv",
    "x[!a-c]?",
    "[[:upper:]]*.bak",
    "\\#hash",
    "spaces  ",
    "secrets/",
    "!src/",
    "deep/**/",
    "***/stars",
    "[unclosed",
]
FILES = """
    #comment #hash a.log keep.log top lib/top lib/a.log lib/b.log lib/build build/out docs/a.tmp docs/x/y/a.tmp
    docs/a.md cache/a/b data1.csv dataX.csv xa1 xd1 A.bak a.bak spaces only/a.log größe.txt
    src/main.py src/secrets/key deep/kept deep/er/left-out stars lib/stars [unclosed
""".split()  # noqa: SIM905


def write(path: Path, text: str = "text") -> Path:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    return path


@pytest.fixture
def project(tmp_path: Path) -> Path:
    for name in [*FILES, f"{'long' * 40}/{'name' * 40}"]:
        write(tmp_path / name, name)
    write(tmp_path / ".gitignore", "\r\n".join(IGNORE_PATTERNS))
    write(tmp_path / "lib/.gitignore", "!b.log\n")
    write(tmp_path / "run.sh", "#!/bin/sh\ncat lib/link\n").chmod(0o755)
    (tmp_path / "lib/link").symlink_to("../keep.log")
    (tmp_path / "empty").mkdir()
    subprocess.run(["git", "init", "--quiet", "--template="], cwd=tmp_path, check=True)
    return tmp_path


def test_the_files_that_git_would_add_are_selected(project: Path) -> None:
    command = ["git", "ls-files", "-z", "--others", "--exclude-per-directory=.gitignore"]
    listed = subprocess.check_output(command, cwd=project, encoding="utf-8").split("\0")[:-1]
    selected = [str(entry.path) for entry in select_entries(project, ["."]) if entry.kind != "directory"]
    assert sorted(selected) == sorted(listed)


@pytest.mark.parametrize("paths", [["."], ["lib/link", "lib/", "a.log", "build"]])
def test_files_get_the_same_id_as_from_the_command_line(
    client: synod.Client, synod_cluster: LocalCluster, project: Path, paths: list[str]
) -> None:
    command = [*shlex.split(os.environ["SYNOD_TEST_COMMAND"]), "submit", *(f"--with={path}" for path in paths)]
    environment = {**os.environ, **synod_cluster.env}
    job_id = subprocess.check_output([*command, "--", "true"], cwd=project, env=environment, text=True).strip()
    [bundle] = client.upload_files(paths, cwd=project)
    assert bundle["sha256"] == client.get(job_id).spec["exec"]["files"][0]["sha256"]


@pytest.mark.anyio
async def test_a_command_runs_with_its_files(synod_cluster: LocalCluster, project: Path) -> None:
    async with synod.AsyncClient(synod_cluster.addresses) as client:
        files = await client.upload_files([Path("run.sh"), "lib", "keep.log"], cwd=project)
        job = await client.wait(await client.submit({"exec": {"command": "./run.sh", "files": files}}))
    assert job.attempts[0].stdout_tail == b"keep.log"


@pytest.mark.parametrize(
    ("paths", "problem"),
    [
        ("run.sh", "must be a list"),
        ([], "no files to send"),
        (["missing"], "doesn't exist"),
        (["*.py"], "patterns aren't expanded"),
        (["../other"], "is outside"),
        ([".git/HEAD"], "git repository's own data"),
        (["only"], "leaves out everything"),
        (["links/out"], "leads out"),
        (["links"], "leads out"),
        (["large"], "64 MiB when unpacked, and the largest are 'large'"),
    ],
)
def test_what_cannot_be_sent_is_refused(client: synod.Client, project: Path, paths: list[str], problem: str) -> None:
    (project / "links").mkdir()
    (project / "links/out").symlink_to(project.parent)
    os.truncate(write(project / "large"), 65 * 2**20)
    with pytest.raises(synod.InvalidArgumentError, match=problem):
        client.upload_files(paths, cwd=project)


def test_doubtful_files_are_sent_with_a_warning(client: synod.Client, tmp_path: Path) -> None:
    write(tmp_path / "run.sh", "true\r\n")
    with pytest.warns(synod.SynodWarning) as warnings:
        client.upload_files(["."], cwd=tmp_path)
    assert [str(warning.message).partition(":")[0] for warning in warnings] == [
        "upload_files sends run.sh with Windows line ends (CRLF), which break a script",
    ]
