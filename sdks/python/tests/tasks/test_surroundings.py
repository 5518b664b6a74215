"""Where a task's jobs go, and what only a worker does for a task."""

from datetime import timedelta

import pytest

import synod
from synod import _default_client
from synod.testing import TestClient, run_handler
from synod.worker.options import parse_options


@pytest.mark.parametrize(
    ("environment", "expected"),
    [
        ({"SYNOD_ADDRESS": "127.0.0.1:2"}, "127.0.0.1:1"),
        ({"SYNOD_ADDRESS": "http://127.0.0.1:2"}, "http://127.0.0.1:2"),
        ({"SYNOD_ADDRESS": "http://127.0.0.1:2", "SYNOD_SUBMIT_ADDRESS": "http://127.0.0.1:3"}, "http://127.0.0.1:3"),
    ],
)
def test_tasks_submit_to_the_workers_address_unless_there_is_a_url(environment: dict[str, str], expected: str) -> None:
    options = parse_options(["worker", "tasks", "--address", "127.0.0.1:1"], environment)
    assert options.client_arguments["address"] == [expected]


def test_a_frameworks_settings_do_not_replace_the_applications_client(
    synod_test_client: TestClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_default_client, "_create_from_settings", _default_client._create_from_settings)
    _default_client.use_settings(TestClient)
    assert synod.default_client() is synod_test_client


def test_a_test_that_runs_past_a_soft_timeout_is_warned() -> None:
    @synod.task(soft_timeout=timedelta(milliseconds=1))
    def slow() -> None:
        synod.current_context().wait_cancelled(timedelta(milliseconds=5))

    with pytest.warns(synod.SynodWarning, match="only a worker raises SoftTimeout"):
        run_handler(slow.job())


def create_app() -> synod.Task[[], None]:
    @synod.task
    def welcome() -> None: ...

    return welcome


def test_a_task_inside_a_function_is_named_after_both() -> None:
    assert create_app().name == f"{__name__}.create_app.welcome"


def test_a_factory_that_runs_twice_is_named_as_the_cause_of_the_clash() -> None:
    with pytest.raises(ValueError, match=r"create_app.*welcome was defined twice"):
        TestClient(create_app(), create_app())
