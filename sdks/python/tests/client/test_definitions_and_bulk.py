from datetime import datetime, timedelta, timezone

import pytest

import synod
from synod.client._progress import ProgressReader
from synod.models import Definition, LogChunk
from synod.testing import LocalCluster


def test_definitions_are_planned_applied_exported_and_pruned(client: synod.Client, name: str) -> None:
    definitions = client.definitions
    wanted: list[Definition] = [
        {"name": name, "set": name, "workdays": {"except_": ["2026-12-25"]}},
        {"name": name, "set": name, "queue": {"max_running": 2}},
        {"name": name, "set": name, "schedule": {"cron": "0 0 1 1 *", "job": {"exec": {"command": "true"}}}},
    ]
    changes = definitions.plan(wanted)
    assert [change.action for change in changes] == ["create"] * 3
    for definition, change in zip(wanted, changes, strict=True):
        assert definitions.apply(definition, if_revision=change.revision).change == "created"

    exported = [definition for definition in definitions.export() if definition.get("set") == name]
    assert [change.action for change in definitions.plan(exported, prune_set=name)] == ["none"] * 3

    client.queues.set(name, max_running=5)
    [change] = definitions.plan(wanted[1:2])
    assert (change.conflict, change.before["queue"]["max_running"]) == ("edited", 5)
    with pytest.raises(synod.ConflictError):
        definitions.apply(wanted[1])
    assert definitions.apply(wanted[1], force=True).change == "updated"

    for change in definitions.plan([], prune_set=name, allow_empty=True):
        assert definitions.prune(change.kind, change.name, set=name, if_revision=change.revision).change == "deleted"
    assert name not in [definition["name"] for definition in definitions.export()]


def test_working_days_without_a_weekday_are_refused(client: synod.Client) -> None:
    with pytest.raises(synod.InvalidArgumentError, match=r"definition\.workdays\.weekdays"):
        client.definitions.apply({"name": "never", "workdays": {"weekdays": []}})


@pytest.mark.anyio
async def test_many_jobs_are_changed_and_retried(synod_cluster: LocalCluster, name: str) -> None:
    async with synod.AsyncClient(synod_cluster.addresses) as client:
        await client.queues.pause(name)
        job_ids = await client.submit_many([{"queue": name, "exec": {"command": "false"}}] * 2)
        moved = f"{name}-moved"
        assert sorted((await client.change_many(queue=name, new_queue=moved, new_priority=3)).job_ids) == job_ids
        jobs = [await client.wait(job_id) for job_id in job_ids]
        assert [(job.state, job.spec["priority"]) for job in jobs] == [("failed", 3)] * 2

        since = datetime.now(timezone.utc) - timedelta(hours=1)
        total = (await client.stats(queue=moved, since=since, step=timedelta(minutes=5))).total
        assert total is not None
        assert total.failed == 2
        worker_id = jobs[0].attempts[0].worker_id
        assert (await client.worker(worker_id)).worker_id == worker_id

        assert sorted((await client.retry_many(queue=moved)).job_ids) == job_ids
        assert len((await client.wait(job_ids[0])).attempts) == 2


def test_a_progress_line_may_be_split_anywhere() -> None:
    output = "noise\n[progress 12.5%] größe\n[progress 101%]\n[progress 100%]\n".encode()
    reader = ProgressReader()
    chunks = (LogChunk(attempt=1, stream="stdout", position=at, data=output[at : at + 1]) for at in range(len(output)))
    updates = [update for chunk in chunks for update in reader.feed(chunk)]
    assert [(update.fraction, update.text) for update in updates] == [(0.125, "größe"), (1, "")]
