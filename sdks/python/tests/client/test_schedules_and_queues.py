from datetime import datetime, timedelta, timezone

import pytest

from synod import errors
from synod.client import Client, Workflow, wait_for_run
from synod.models import ScheduleSpec


def new_year(year: int) -> datetime:
    return datetime(year, 1, 1, tzinfo=timezone.utc)


def test_the_life_of_a_schedule(client: Client, name: str) -> None:
    schedules = client.schedules
    spec: ScheduleSpec = {
        "cron": "0 0 1 1 *",
        "time_zone": "UTC",
        "overlap": "allowAll",
        "params": [{"name": "dry", "type": "boolean", "default": False}],
        "job": {"exec": {"command": "true"}},
    }
    created = schedules.set(name, **spec)
    assert schedules.set(name, **schedules.get(name).spec).change == "unchanged"
    assert name in [schedule.schedule_id for schedule in schedules.list()]
    assert [schedule.schedule_id for schedule in schedules.list(prefix=name, queue="default")] == [name]
    assert (schedules.count(prefix=name), schedules.count(prefix=name, handler="other")) == (1, 0)
    assert schedules.preview(schedule_id=name, after=new_year(2090), count=2) == [new_year(2091), new_year(2092)]

    schedules.pause(name, reason="holiday")
    assert schedules.get(name).pause_reason == "holiday"
    schedules.resume(name)
    assert not schedules.get(name).paused

    fired = schedules.trigger(name, params={"dry": True})
    assert client.wait(fired.job_id).spec["param_values"] == {"dry": "true"}
    assert [schedules.trigger(name, idempotency_key=name).replayed for _ in range(2)] == [False, True]
    assert schedules.backfill(name, from_time=new_year(2020), to_time=new_year(2021)).fired == 2
    planned = schedules.backfill(name, from_time=new_year(2020), to_time=new_year(2021), dry_run=True)
    assert [(plan.schedule_id, [run.job_id for run in plan.runs]) for plan in planned.plan] == [(name, ["", ""])]
    repaired = schedules.backfill(name, from_time=new_year(2020), to_time=new_year(2020), downstream=True)
    assert [client.get(run.job_id).schedule_id for run in repaired.plan[0].runs] == [name]

    with pytest.raises(errors.ConflictError):
        schedules.delete(name, if_revision=created.revision + 1000)
    schedules.delete(name)
    with pytest.raises(errors.NotFoundError):
        schedules.get(name)


def test_a_run_waits_for_another_schedule_and_becomes_its_dependent(client: Client, name: str) -> None:
    schedules = client.schedules
    report = f"{name}-report"
    wait = wait_for_run(name, days_before=1, timeout=timedelta(hours=12))
    schedules.set(name, job={"exec": {"command": "true"}})
    schedules.set(report, job=Workflow().step("orders", wait))

    job_id = schedules.trigger(report, date="2026-03-02").job_id
    schedules.trigger(name, date="2026-03-01")
    assert client.wait(job_id).state == "succeeded"
    assert client.result(f"{job_id}.orders") == {"schedule": name, "date": "2026-03-01", "outcome": "succeeded"}

    dependents = schedules.dependents(name, from_="2026-03-01")
    assert list(dependents.schedule_ids) == [report]
    assert [(run.job_id, run.used_date) for run in dependents.runs] == [(job_id, "2026-03-01")]

    stranded_id = schedules.trigger(report, date="2026-03-10").job_id
    assert not schedules.delete(report).warnings
    (warning,) = schedules.delete(name).warnings
    assert f"run {stranded_id} will fail" in warning


def test_a_run_is_outdated_once_a_day_of_its_range_has_run_again(client: Client, name: str) -> None:
    schedules = client.schedules
    report = f"{name}-report"
    schedules.set(name, job={"exec": {"command": "true"}})
    schedules.set(report, job=Workflow().step("orders", wait_for_run(name, days_before=1, through_days_before=2)))
    for date in ("2026-03-01", "2026-03-02"):
        client.wait(schedules.trigger(name, date=date).job_id)
    job_id = schedules.trigger(report, date="2026-03-03").job_id
    assert client.wait(job_id).outdated is None

    client.wait(schedules.trigger(name, date="2026-03-01").job_id)
    [job] = client.list(schedule=report, outdated=True)
    assert job.outdated is not None
    assert (job.job_id, job.outdated.date, job.outdated.cause) == (job_id, "2026-03-01", "ranAgain")
    [day] = schedules.days(report, from_="2026-03-03", through="2026-03-03").days
    assert (day.states, [time.job_id for time in day.times]) == ("o", [job_id])
    schedules.delete(report)
    schedules.delete(name)


def test_the_life_of_a_queue(client: Client, name: str) -> None:
    queues = client.queues
    queues.set(name, max_running=2, rate={"tokens": 100, "per": timedelta(seconds=1)})
    assert queues.get(name).settings["rate"]["per"] == timedelta(seconds=1)
    assert name in [queue.queue for queue in queues.list()]

    queues.pause(name)
    job_id = client.submit({"queue": name, "exec": {"command": "false"}})
    assert client.explain(job_id).hindrances[0].code == "queuePaused"
    queues.resume(name)
    assert client.wait(job_id).state == "failed"
    assert queues.redrive(name).redriven == 1

    queues.reset(name)
    assert queues.get(name).settings == {}


def test_a_queue_keeps_its_sharing_settings(client: Client, name: str) -> None:
    client.queues.set(
        name, weight=3, fair=True, rate_per_key={"tokens": 10, "per": timedelta(seconds=1)}, max_priority=0
    )
    client.queues.set(name, **client.queues.get(name).settings)
    queue = client.queues.get(name)
    client.queues.reset(name)
    assert (queue.settings["weight"], queue.settings["fair"], queue.settings["max_priority"]) == (3, True, 0)
    assert queue.settings["rate_per_key"]["per"] == timedelta(seconds=1)
    assert queue.share == 0


def test_a_queue_at_its_cap_says_when_to_try_again(client: Client, name: str) -> None:
    client.queues.set(name, max_unfinished=1)
    client.queues.pause(name)
    job_id = client.submit({"queue": name, "exec": {"command": "true"}})
    with pytest.raises(errors.ResourceExhaustedError) as refusal:
        client.submit({"queue": name, "exec": {"command": "true"}})
    client.cancel(job_id)
    assert (refusal.value.reason, refusal.value.retry_after) == ("QUEUE_CAP_REACHED", timedelta(minutes=1))


def test_the_life_of_a_secret(client: Client, name: str) -> None:
    assert client.secrets.set(name, value="correct horse", queues=["etl"]).change == "created"
    assert list(client.secrets.set(name, queues=["reports"]).warnings) == ["it is no longer granted to etl"]
    assert [list(secret.queues) for secret in client.secrets.list() if secret.name == name] == [["reports"]]
    with pytest.raises(errors.InvalidArgumentError):
        client.secrets.set(name, value="battery staple", queues=[])
    client.secrets.delete(name)
    with pytest.raises(errors.NotFoundError):
        client.secrets.delete(name)
