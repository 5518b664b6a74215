import importlib
import os
import shlex
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import httpx
import pytest

import synod
from synod.models import JobSpec
from synod.testing import LocalCluster

TASKS = """
import os
from datetime import date

import synod


@synod.task
def year(day: date, offset: int = 0) -> int:
    return day.year + offset


@synod.task
def days() -> list[date]:
    return [date(2025, 1, 1), date(2026, 1, 1)]


@synod.task
async def later(day: date) -> list[str]:
    return [synod.current_context().job_id, await year.adelay(day)]


@synod.task
def forks() -> int:
    year.delay(date.min)
    pid = os.fork()
    if pid == 0:
        os._exit(0 if year.delay(date.min) else 1)
    year.delay(date.min)
    return os.waitpid(pid, 0)[1]


class Reports:
    @staticmethod
    @synod.task
    def hidden() -> str:
        return "found"


def create_app():
    @synod.task
    def welcome(to: str) -> str:
        return to

    return welcome


welcome = create_app()
"""

SCRIPT = """
import synod


@synod.task
def double(number: int) -> int:
    return 2 * number


if __name__ == "__main__":
    print(synod.default_client().result(double.delay(21)))
"""


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    (tmp_path / "dates.py").write_text(TASKS)
    (tmp_path / "script.py").write_text(SCRIPT)
    monkeypatch.syspath_prepend(tmp_path)
    return tmp_path


def test_tasks_run_from_delay_workflows_schedules_scripts_and_the_command_line(
    synod_client: synod.Client, synod_worker: Callable[..., str], folder: Path
) -> None:
    synod_worker("dates", "script")
    dates = importlib.import_module("dates")
    day = dates.date(2026, 12, 20)

    job_id = dates.later.delay(day)
    own_id, child_id = synod_client.result(job_id)
    assert (own_id, synod_client.result(child_id)) == (job_id, 2026)
    assert synod_client.result(dates.forks.delay()) == 0
    assert synod_client.result(dates.Reports.hidden.delay()) == "found"
    assert synod_client.result(dates.welcome.delay("ann")) == "ann"

    flow = (
        synod.Workflow()
        .step("list", dates.days.job())
        .step("found", dates.year.job(synod.ITEM), for_each="list", needs=["list"])
        .step("given", dates.year.job(day, offset=synod.ITEM), for_each=[1, 2])
    )
    results = synod_client.run(flow)
    assert (results["found"], results["given"]) == ([2025, 2026], [2027, 2028])

    synod_client.schedules.set("dates", cron="0 0 1 1 *", job=dates.year.job(day))
    assert synod_client.result(synod_client.schedules.trigger("dates").job_id) == 2026
    synod_client.schedules.delete("dates")

    assert subprocess.check_output([sys.executable, "script.py"], cwd=folder, text=True) == "42\n"

    submit = [*shlex.split(os.environ["SYNOD_TEST_COMMAND"]), "submit", "--handler", "dates.year", "--payload"]
    outdated = subprocess.check_output([*submit, '{"day": "2026-12-20", "dry_run": true}'], text=True).strip()
    with pytest.raises(synod.JobFailedError, match=r"InvalidPayload.*no parameter `dry_run`"):
        synod_client.result(outdated)


def test_a_task_submits_with_the_workers_flags_and_is_told_which_token_it_needs(
    folder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    with LocalCluster(agents=0) as cluster, cluster.client() as client:
        created = httpx.post(
            f"{cluster.http_urls[0]}/v1/tokens",
            json={"role": "worker", "name": "dates"},
            headers={"Authorization": f"Bearer {cluster.token}"},
            timeout=None,
            trust_env=False,
        )
        # The worker's variables have the admin token, which may submit, and an address that a client refuses.
        monkeypatch.setattr(LocalCluster, "env", {**cluster.env, "SYNOD_ADDRESS": "127.0.0.1:65535"})
        flags = ["--address", cluster.addresses[0], "--token", created.json()["token"]]
        job: JobSpec = {"handler": {"handler": "dates.later", "payload": b'{"day": "2026-12-20"}'}}
        with cluster.worker("dates", args=flags), pytest.raises(synod.JobFailedError, match="SYNOD_SUBMIT_TOKEN"):
            client.run(job)
        with cluster.worker("dates", args=[*flags, "--submit-token", cluster.token or ""]):
            _, child_id = client.run(job)
            assert client.result(child_id) == 2026
