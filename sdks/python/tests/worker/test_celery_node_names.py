"""Tasks and remote commands know a Celery worker by the same name, which no other worker of its host has."""

import os
import socket
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any
from unittest.mock import Mock, patch

import pytest
from celery.exceptions import ImproperlyConfigured

from synod.celery._control import run_command
from synod.celery._worker import _node_name
from synod.models import Worker
from synod.worker.options import parse_options

HOST = socket.gethostname()

CLAIM = """
import sys
from synod.worker.core.node_names import claim_default_name
print(claim_default_name(sys.argv[1:], None), flush=True)
sys.stdin.read()
"""


class Claimants:
    """Processes that each claim a default name for a cluster of their own test, and hold it until they are killed."""

    def __init__(self, stack: ExitStack, system: str, directory: Path) -> None:
        self._stack = stack
        self._environment = os.environ | {"SYNOD_TEST_SYSTEM": system, "TMPDIR": str(directory)}
        self._domain = os.urandom(8).hex()

    def start(self, *coordinators: str) -> subprocess.Popen[str]:
        command = [sys.executable, "-c", CLAIM, *(f"{name}.{self._domain}.invalid:7401" for name in coordinators)]
        return self._stack.enter_context(
            subprocess.Popen(command, env=self._environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        )


@pytest.fixture(params=["linux", "posix"])
def claimants(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Claimants]:
    with ExitStack() as stack:
        yield Claimants(stack, request.param, tmp_path)


def name_of(claimant: subprocess.Popen[str]) -> str:
    assert claimant.stdout is not None
    return claimant.stdout.readline().strip()


def test_workers_that_start_together_get_distinct_names_and_another_cluster_has_its_own(claimants: Claimants) -> None:
    started = [claimants.start("a", "b"), claimants.start("b", "a"), claimants.start("b")]
    assert name_of(claimants.start("elsewhere")) == f"celery@{HOST}"
    assert sorted(map(name_of, started)) == [f"celery2@{HOST}", f"celery3@{HOST}", f"celery@{HOST}"]


def test_the_successor_of_a_killed_worker_gets_its_name_at_once(claimants: Claimants) -> None:
    first = claimants.start("a")
    assert name_of(first) == f"celery@{HOST}"
    first.kill()
    first.wait()
    assert name_of(claimants.start("a")) == f"celery@{HOST}"


@pytest.mark.parametrize(
    ("given", "name"),
    [
        ("mail@%h", "mail@web1.example.org"),
        ("mail@", "mail@web1.example.org"),
        ("mail@%n", "mail@web1"),
        ("%n@%d", "web1@example.org"),
        ("mail", "celery@mail"),
        ("mail%i%I@db", "mail0@db"),
    ],
)
def test_a_hostname_has_celerys_defaults_and_placeholders(given: str, name: str) -> None:
    with patch("celery.utils.nodenames.gethostname", return_value="web1.example.org"):
        assert _node_name(given) == name


def test_an_unknown_placeholder_is_refused_with_the_known_ones() -> None:
    with pytest.raises(ImproperlyConfigured, match="--hostname mail@%x is invalid: use only %h"):
        _node_name("mail@%x")


def test_a_hostname_needs_celery(capsys: pytest.CaptureFixture[str]) -> None:
    assert parse_options(["worker", "--celery=app", "-n", "mail@%h"], {}).hostname == "mail@%h"
    with pytest.raises(SystemExit):
        parse_options(["worker", "tasks", "--hostname=mail"], {})
    assert "needs --celery" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("oldest_first", "destination", "capacities"),
    [
        (["celery@h", "celery2@h", "mail@h"], None, {"celery@h": 0, "celery2@h": 1, "mail@h": 2}),
        (["celery@h", "celery@h"], None, {"w0@h": 0, "celery@h": 1}),
        ([None, "celery2@h"], None, {"celery@h": 0, "celery2@h": 1}),
        (["celery2@h"], None, {"celery2@h": 0}),
        (["celery2@h"], ["celery@h"], {"celery@h": 0}),
        (["celery2@h", "celery3@h"], ["celery@h"], {}),
        (["mail@h"], ["celery@h"], {}),
    ],
)
def test_remote_commands_find_each_worker_by_its_name_and_a_hosts_only_one_by_the_default_too(
    oldest_first: list[str | None], destination: list[str] | None, capacities: dict[str, int]
) -> None:
    workers = []
    for index, name in enumerate(oldest_first):
        labels = {"celery.queue/q": "q"} | ({"celery.node": name} if name else {})
        workers.append(
            Worker(worker_id=f"w{index}", incarnation=index, host="h", state="online", capacity=index, labels=labels)
        )
    with patch("synod.default_client", return_value=Mock(workers=lambda: workers)):
        replies: Any = run_command({"method": "stats", "arguments": {}, "reply_to": {}, "destination": destination})
    assert {name: stats["pool"]["max-concurrency"] for it in replies for name, stats in it.items()} == capacities
