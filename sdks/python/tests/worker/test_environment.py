"""The safeguard `environment`."""

import os
import shutil

import pytest

from . import environment_tasks, tasks
from .environment_tasks import change_for_a_while, change_variables, import_module, read_variable, upload
from .harness import Harness


def start(harness: Harness, *arguments: str) -> None:
    shutil.copy(environment_tasks.__file__, harness.directory)
    harness.start("environment_tasks", *arguments)


def test_a_job_that_changes_a_variable_gets_its_process_replaced_with_one_warning(
    harness: Harness, capfd: pytest.CaptureFixture[str]
) -> None:
    start(harness)
    assert [harness.run(upload.job()) for _ in range(2)] == ["shop.json"] * 2
    assert harness.run(read_variable.job("KEY_FILE"))[0] is None
    for how in ["delete", "clear", "rebind"]:
        harness.run(change_variables.job(how))
        assert harness.run(read_variable.job("PATH"))[0] == os.environ["PATH"], how

    [warning] = [line for line in harness.stop_and_read(capfd).splitlines() if "KEY_FILE" in line]
    assert "when your module is imported" in warning
    assert "--disable-safeguards environment" in warning


@pytest.mark.parametrize("how", ["putenv", "in a pool"])
def test_an_indirect_change_is_noticed_at_the_end_of_its_own_job(harness: Harness, how: str) -> None:
    start(harness, "--concurrency=2")
    pid = harness.run(tasks.pid.job())
    neighbour = harness.submit_and_await_start(tasks.hold.job("a"))

    [attempt] = harness.wait(harness.submit(change_variables.job(how))).attempts
    assert b"The safeguard environment" in attempt.stderr_tail
    assert harness.run(tasks.pid.job()) != pid
    harness.release()
    assert harness.outcomes(neighbour) == ["succeeded"]


def test_what_an_import_sets_stays_and_a_change_that_is_undone_keeps_the_process(
    harness: Harness, capfd: pytest.CaptureFixture[str]
) -> None:
    start(harness, "--concurrency=2")
    pid = harness.run(tasks.pid.job())

    job_id = harness.submit_and_await_start(change_for_a_while.job())
    assert harness.run(tasks.pid.job()) == pid
    harness.release()
    assert harness.outcomes(job_id) == ["succeeded"]

    (harness.directory / "lazy_settings.py").write_text("import os\nos.environ['TENANT'] = 'imported'")
    harness.run(import_module.job("lazy_settings"))
    assert harness.run(read_variable.job("TENANT")) == ("imported", pid)
    assert "safeguard" not in harness.stop_and_read(capfd)


@pytest.mark.parametrize("disabled", ["environment", "all"])
def test_changes_stay_when_the_safeguard_is_disabled(harness: Harness, disabled: str) -> None:
    start(harness, f"--disable-safeguards={disabled}")
    pid = harness.run(tasks.pid.job())
    harness.run(upload.job())
    assert harness.run(read_variable.job("KEY_FILE")) == ("shop.json", pid)
