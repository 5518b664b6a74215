import json
import os
import shlex
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from synod._warnings import forget_warnings
from synod.hooks import registry

REPOSITORY = Path(__file__).resolve().parents[3]

os.environ["SYNOD_TEST_COMMAND"] = shlex.join(["node", str(REPOSITORY / "apps/cli/bin/synod.cjs")])


@pytest.fixture(scope="session")
def anyio_backend() -> str:
    return "asyncio"


@pytest.fixture(autouse=True)
def _forget_warnings() -> None:
    forget_warnings()


def _celery_applications() -> set[Any]:
    state = sys.modules.get("celery._state")
    return set(state._get_active_apps()) if state else set()


@pytest.fixture(autouse=True)
def _close_celery_applications() -> Iterator[None]:
    """Closes the applications that a test has created, because the transport reads the settings of all open ones."""
    earlier = _celery_applications()
    yield
    for app in _celery_applications() - earlier:
        app.close()


@pytest.fixture
def own_hooks(monkeypatch: pytest.MonkeyPatch) -> None:
    """Starts the test without middleware or hooks, and removes those that it registers."""
    for hooks in registry._LISTS:
        monkeypatch.setattr(hooks, "entries", ())


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--jest-report", help="write the results to this file, for the summary of `npm run test:full`")


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    path = config.getoption("--jest-report")
    if path is None:
        return
    statuses = {"passed": "passed", "failed": "failed", "error": "failed", "skipped": "pending", "xfailed": "pending"}
    tests = [
        {"fullName": report.nodeid, "status": status, "failureMessages": [error_lines(report.longreprtext)]}
        for outcome, status in statuses.items()
        for report in terminalreporter.stats.get(outcome, [])
    ]
    Path(path).write_text(json.dumps({"testResults": [{"name": str(config.rootpath), "assertionResults": tests}]}))


def error_lines(failure: str) -> str:
    """Returns the error of a failed test, without the source code that pytest prints around it."""
    return "\n".join(line for line in failure.splitlines() if line.startswith("E ")) or failure
