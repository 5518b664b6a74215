"""Each claim holds for a real cluster and for the test client."""

import importlib
from collections.abc import Iterator
from datetime import date, timedelta
from pathlib import Path
from typing import Any

import pytest

import synod
from synod._step_jobs import step_jobs
from synod.testing import AsyncTestClient, LocalCluster, TestClient

with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(Path(__file__).parent)
    tasks = importlib.import_module("group_tasks")

INVALID_DAY = 0


@pytest.fixture(scope="module")
def real_client(synod_cluster: LocalCluster) -> Iterator[synod.Client]:
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(Path(__file__).parent)
        with synod_cluster.worker("group_tasks", args=["--concurrency", "8"]), synod_cluster.client() as client:
            yield client


@pytest.fixture(params=["cluster", "test client"])
def client(request: pytest.FixtureRequest) -> synod.Client:
    client: synod.Client = request.getfixturevalue("real_client") if request.param == "cluster" else TestClient(tasks)
    return client


def steps_of(job: synod.models.Job) -> dict[str, tuple[str, str]]:
    assert job.parts is not None
    return {step.name: (step.state, step.reason) for step in job.parts.steps}


def test_a_group_returns_its_members_results_in_order_and_with_their_types(client: synod.Client) -> None:
    members = [tasks.day.job(2), tasks.nothing.job(), tasks.day.job(1)]
    assert client.run(synod.group(members)) == [date(1, 1, 2), None, date(1, 1, 1)]
    assert client.run(synod.group(members, then=tasks.collect.job())) == ["0001-01-02", None, "0001-01-01"]


def test_the_callback_of_a_large_group_gets_all_results_in_order(client: synod.Client) -> None:
    # A step gets the results of only 100 indirect needs, which must not limit a group.
    numbers = list(range(150, 0, -1))
    assert client.run(synod.group(map(tasks.day.job, numbers), then=tasks.ordinals.job())) == numbers


def test_a_group_may_be_empty(client: synod.Client) -> None:
    assert client.run(synod.group([])) == []
    assert client.run(synod.group([], then=tasks.echo.job("called"))) == "called"
    assert client.run(synod.group([], then=tasks.collect.job())) == []


def test_a_group_that_is_too_large_is_refused_with_its_size() -> None:
    with pytest.raises(synod.InvalidArgumentError, match="are 10,000"):
        synod.group([tasks.nothing.job()] * 10_000, then=tasks.nothing.job())


def test_a_failed_member_cancels_the_callback_but_not_the_other_members(client: synod.Client) -> None:
    members = [tasks.day.job(INVALID_DAY), tasks.day.job(1)]
    job_id = client.submit(synod.group(members, then=tasks.collect.job(), on_failure=tasks.echo.job("alarm")))
    with pytest.raises(synod.JobFailedError, match="step member-0 failed: ValueError") as raised:
        client.result(job_id)
    assert raised.value.error_type == "ValueError"
    steps = steps_of(raised.value.job)
    assert steps["member-1"] == ("succeeded", "")
    assert steps["then"] == ("cancelled", "it needs member-0, which failed")
    [alarm] = client.list(labels={"synod.failed-job": job_id})
    assert client.result(alarm.job_id) == "alarm"


def test_more_results_than_a_workflow_holds_reach_the_next_step_and_stay_in_lists(client: synod.Client) -> None:
    texts = [f"{index:060000}" for index in range(35)]
    job_id = client.submit(synod.group(map(tasks.echo.job, texts), then=tasks.collect.job()))
    assert client.result(f"{job_id}.then") == texts
    first = next(iter(client.list(parent=job_id)))
    assert first.attempts[-1].result.decode() == f'"{texts[0]}"'


def test_results_that_for_each_reads_fail_their_step_if_they_do_not_fit(client: synod.Client) -> None:
    flow = (
        synod.Workflow()
        .step("many", tasks.echo.job("x" * 60_000, array=35))
        .step("each", tasks.nothing.job(), for_each="many")
    )
    job_id = client.submit(flow)
    assert client.wait(job_id).state == "failed"
    jobs = [client.get(f"{job_id}.many"), *client.list(parent=f"{job_id}.many")]
    assert any("stays inline" in job.cancel_reason for job in jobs)


def test_a_workflow_goes_on_after_allowed_failures_and_says_which_items_failed(client: synod.Client) -> None:
    flow = (
        synod.Workflow()
        .step("each", tasks.inverse.job(), for_each=[2, 0], allow_failure=True)
        .step("back", tasks.inverse.job(), for_each="each")
        .step("bad", tasks.day.job(INVALID_DAY), allow_failure=True)
        .step("branch", tasks.nothing.job(), needs={"bad": "ran"})
        .step("report", tasks.inputs.job(), needs=["back", "bad"])
    )
    job_id = client.submit(flow)
    results = client.result(job_id)
    assert (results["each"], results["bad"]) == ([0.5, None], None)
    assert results["back"] == [2]
    assert results["report"]["results"] == {
        "each": [0.5, None],
        "each.outcomes": [
            {"index": 0, "item": "2", "state": "succeeded"},
            {"index": 1, "item": "0", "state": "failed"},
        ],
        "back": [2],
    }
    job = client.get(job_id)
    assert job.parts is not None
    assert job.parts.allowed_failures == 2
    assert steps_of(job)["branch"] == ("skipped", "bad did not succeed")
    assert steps_of(job)["each"][1].startswith("1 of 2 items failed")


@pytest.mark.parametrize(("max_failed", "state"), [(0, "succeeded"), (2, "failed")])
def test_only_max_failed_fails_a_workflow_whose_items_may_fail(
    client: synod.Client, max_failed: int, state: str
) -> None:
    items = tasks.inverse.job(array={"size": 2, "max_failed": max_failed})
    job = client.wait(client.submit(synod.Workflow().step("all", items, allow_failure=True)))
    assert (job.state, steps_of(job)["all"][0]) == (state, "failed")


def test_a_steps_needs_decide_whether_it_runs(client: synod.Client) -> None:
    flow = (
        synod.Workflow()
        .step("good", tasks.nothing.job())
        .step("bad", tasks.day.job(INVALID_DAY))
        .step("alert", tasks.nothing.job(), needs={"bad": "failed"})
        .step("no-alert", tasks.nothing.job(), needs={"good": "failed"})
        .step("branch", tasks.nothing.job(), needs={"no-alert": "ran"})
        .step("join", tasks.nothing.job(), needs=["no-alert"])
        .step("blocked", tasks.nothing.job(), needs=["bad"])
        .step("later", tasks.nothing.job(), needs=["blocked"])
        .step("tidy", tasks.nothing.job(), needs={"later": "finished"})
    )
    job = client.wait(client.submit(flow))
    steps = steps_of(job)
    assert (job.state, steps.pop("bad")[0]) == ("failed", "failed")
    assert steps == {
        "good": ("succeeded", ""),
        "alert": ("succeeded", ""),
        "no-alert": ("skipped", "good did not fail"),
        "branch": ("skipped", "no-alert was skipped"),
        "join": ("succeeded", ""),
        "blocked": ("cancelled", "it needs bad, which failed"),
        "later": ("cancelled", "it needs blocked, which was cancelled"),
        "tidy": ("succeeded", ""),
    }


def test_loops_and_arrays_get_their_items_and_earlier_results(client: synod.Client) -> None:
    found = {"files": ["a", {"b": 1}], "none": []}
    flow = (
        synod.Workflow()
        .step("find", tasks.echo.job(found))
        .step("each", tasks.inputs.job(), for_each="find.files")
        .step("empty", tasks.inputs.job(), for_each="find.none")
        .step("last", tasks.inputs.job(), needs=["empty"])
    )
    job_id = client.submit(flow)
    assert client.result(job_id.step("last")) == {"results": {"find": found, "empty": []}}
    assert client.result(job_id)["each"] == [
        {"results": {"find": found}, "item": "a", "index": 0, "size": 2},
        {"results": {"find": found}, "item": '{"b":1}', "index": 1, "size": 2},
    ]
    assert client.run(tasks.inputs.job(array=2)) == [{"index": 0, "size": 2}, {"index": 1, "size": 2}]
    with pytest.raises(synod.JobFailedError, match="2 of 2 failed"):
        client.run(tasks.day.job(INVALID_DAY, array=2))


def test_cancelling_a_workflow_runs_only_its_clean_up(client: synod.Client) -> None:
    flow = (
        synod.Workflow()
        .step("work", tasks.nothing.job(delay=timedelta(days=1)))
        .step("next", tasks.nothing.job(), needs={"work": "finished"})
        .step("tidy", tasks.nothing.job(), needs=["work"], always=True)
    )
    job_id = client.submit(flow)
    client.cancel(job_id)
    job = client.wait(job_id)
    assert job.state == "cancelled"
    assert [state for state, _ in steps_of(job).values()] == ["cancelled", "cancelled", "succeeded"]


@pytest.mark.parametrize(
    "flow",
    [
        synod.Workflow(),
        synod.Workflow().step("a", tasks.nothing.job(), needs=["typo"]),
        synod.Workflow().step("a", tasks.nothing.job(), needs=["b"]).step("b", tasks.nothing.job(), needs=["a"]),
        synod.group([synod.group([synod.group([synod.group([tasks.nothing.job()])])])]),
        synod.group([synod.Workflow().step("a", tasks.nothing.job(), needs=["typo"])]),
        synod.Workflow().step("a", synod.group([tasks.nothing.job()]), result="typo"),
        synod.Workflow().step("a", synod.group([tasks.nothing.job()]), max_running=2),
        synod.Workflow(result="a").step("a", tasks.nothing.job()),
        synod.group([tasks.nothing.job(on_failure=tasks.nothing.job())]),
        synod.group([tasks.nothing.job()], retry={"max_attempts": 2}),
    ],
)
def test_an_invalid_workflow_is_refused_at_submission(client: synod.Client, flow: synod.Workflow) -> None:
    with pytest.raises(synod.InvalidArgumentError):
        client.submit(flow)


def nested_flow() -> synod.Workflow:
    region = (
        synod.Workflow(params=[{"name": "region"}, {"name": "limit", "type": "integer"}])
        .step("inputs", tasks.inputs.job())
        .step("day", tasks.day.job(3))
    )
    return (
        synod.Workflow()
        .step("list", tasks.echo.job([{"name": "eu"}, {"name": "us"}]))
        .step(
            "each",
            region,
            for_each="list",
            with_={"region": "item.name", "limit": {"value": 5}},
            result="day",
            max_running=1,
        )
        .step("one", region, with_={"region": {"value": "all"}, "limit": "each.length"}, result="inputs")
    )


def test_a_nested_workflow_gets_its_parameters_and_returns_a_typed_result(real_client: synod.Client) -> None:
    job_id = real_client.submit(nested_flow())
    results = real_client.result(job_id)
    assert results["each"] == [date(1, 1, 3), date(1, 1, 3)]
    assert results["one"] == {"params": {"region": "all", "limit": 2}}
    assert real_client.result(job_id.step("each.1.inputs")) == {"params": {"region": "us", "limit": 5}}
    for path in ("each.1", "each.1.day", "one.day"):
        assert real_client.result(job_id.step(path)) == date(1, 1, 3)
    fetched = real_client.get(job_id).spec
    assert real_client.run(fetched)["one"] == results["one"]


def test_groups_nest_and_a_failure_names_the_inner_error(real_client: synod.Client) -> None:
    days = synod.group([tasks.day.job(1), tasks.day.job(2)])
    chord = synod.group([tasks.day.job(4)], then=tasks.ordinals.job())
    assert real_client.run(synod.group([days, chord])) == [[date(1, 1, 1), date(1, 1, 2)], [4]]
    assert real_client.run(synod.group([days, chord], then=tasks.collect.job())) == [None, [4]]
    with pytest.raises(synod.JobFailedError) as raised:
        real_client.run(synod.group([synod.group([tasks.day.job(INVALID_DAY)])]))
    assert raised.value.error_type == "ValueError"


def test_the_items_of_an_inner_step_know_their_outermost_workflow(real_client: synod.Client) -> None:
    inner = synod.group([tasks.outermost.job(array=3)])
    job_id = real_client.submit(synod.group([synod.group([inner]), tasks.outermost.job()]))
    assert real_client.result(job_id) == [[[[job_id] * 3]], None]


def test_a_nested_step_is_a_copy_and_its_options_are_checked() -> None:
    inner = synod.Workflow().step("a", tasks.nothing.job())
    outer = synod.Workflow().step("nested", inner, result="a")
    inner.step("b", tasks.nothing.job())
    assert [len(step_jobs(job)) for job in step_jobs(outer.spec)] == [1]
    assert "result" not in inner.spec["workflow"]
    with pytest.raises(synod.InvalidArgumentError, match=r"with_\.limit"):
        outer.step("x", inner, with_={"limit": 5})  # type: ignore[dict-item]
    with pytest.raises(synod.InvalidArgumentError, match="only for a step that is a"):
        outer.step("x", tasks.nothing.job(), result="a")


def test_the_test_client_stores_a_nested_workflow_and_says_that_it_cannot_run_it() -> None:
    client = TestClient(tasks)
    job_id = client.submit(nested_flow())
    with pytest.raises(NotImplementedError, match="nested workflow, as in the step 'each'"):
        client.wait(job_id)
    client.submit(synod.group([synod.group([tasks.nothing.job()])]))
    with (
        pytest.warns(synod.SynodWarning, match="nested workflow, as in the step 'member-0'"),
        pytest.warns(synod.SynodWarning, match="'each'"),
    ):
        client.drain()


def test_progress_is_followed_or_read_as_it_is(client: synod.Client) -> None:
    job_id = client.submit(tasks.day.job(7))
    for follow in (True, False):
        updates = client.progress(job_id, follow=follow)
        assert [(update.fraction, update.text, update.attempt) for update in updates] == [(0.5, "day 7", 1)]
    group_id = client.submit(synod.group([tasks.day.job(1), tasks.day.job(2)]))
    assert {update.part: update.text for update in client.progress(group_id)} == {
        "member-0": "day 1",
        "member-1": "day 2",
    }


def test_progress_from_before_a_wait_is_still_read_after_later_waits(client: synod.Client) -> None:
    job = client.wait(client.submit(tasks.two_calls.job(None)))
    assert [(update.attempt, update.text) for update in client.progress(job.job_id, follow=False)] == [(1, "packed")]


def test_a_schedule_is_recorded_and_can_be_triggered(client: synod.Client, name: str) -> None:
    schedules = client.schedules
    spec: Any = {"cron": "0 0 1 1 *", "time_zone": "UTC", "job": tasks.inputs.job()}
    with pytest.raises(synod.InvalidArgumentError, match="default"):
        schedules.set(name, params=[{"name": "region"}], **spec)
    spec["params"] = [{"name": "region", "default": "us"}]
    assert [schedules.set(name, paused=True, **spec).change for _ in range(2)] == ["created", "unchanged"]
    stored = schedules.get(name)
    assert stored.paused
    assert stored.spec["timing"]["cron"]["expression"] == "0 0 1 1 *"
    assert name in [schedule.schedule_id for schedule in schedules.list()]

    with pytest.raises(synod.InvalidArgumentError, match="typo"):
        schedules.trigger(name, params={"typo": "eu"})
    fired = schedules.trigger(name, params={"region": "eu"}, date="2026-05-31")
    assert client.result(fired.job_id) == {"params": {"region": "eu"}, "schedule": name, "date": "2026-05-31"}
    assert [job.job_id for job in client.list(schedule=name)] == [fired.job_id]

    with pytest.raises(synod.ConflictError):
        schedules.delete(name, if_revision=stored.revision + 1000)
    schedules.delete(name)
    with pytest.raises(synod.NotFoundError):
        schedules.get(name)


def test_many_jobs_are_counted_and_cancelled(client: synod.Client, name: str) -> None:
    job_ids = client.submit_many([tasks.nothing.job(queue=name, delay=timedelta(days=1))] * 3)
    with pytest.raises(synod.InvalidArgumentError):
        client.cancel_many()
    assert client.cancel_many([], queue=name).job_ids == []
    assert client.cancel_many(job_ids[:1]).job_ids == job_ids[:1]
    assert sorted(client.cancel_many(queue=name, dry_run=True).job_ids) == job_ids[1:]
    assert sorted(client.cancel_many(queue=name, reason="not needed").job_ids) == job_ids[1:]
    assert client.get(job_ids[2]).cancel_reason == "not needed"
    assert client.count(queue=name, group_by="state").groups == [synod.models.JobCount(key="cancelled", count=3)]


def test_tasks_run_in_a_group_and_from_a_schedule_without_naming_their_module(synod_test_client: TestClient) -> None:
    @synod.task(name="groups.count")
    def count(text: str) -> int:
        return len(text.split())

    @synod.task(name="groups.report")
    def report(title: str) -> str:
        return f"{title}: {synod.current_context().group_results(count)}"

    synod_test_client.schedules.set("hourly", every=timedelta(hours=1), job=count.job("one"))
    assert synod_test_client.result(synod_test_client.schedules.trigger("hourly").job_id) == 1
    job_id = synod.group((count.job(text) for text in ["a b", "c"]), then=report.job("Words")).delay()
    assert synod_test_client.result(job_id) == "Words: [2, 1]"


def test_the_test_client_runs_no_step_of_a_workflow_that_it_cannot_finish() -> None:
    client = TestClient(tasks)
    flow = synod.Workflow().step("a", tasks.echo.job(1)).step("b", tasks.nothing.job(), when="a > 0")
    job_id = client.submit(flow)
    with pytest.raises(NotImplementedError, match="`when`, as in the step 'b'"):
        client.wait(job_id.step("a"))
    with pytest.warns(synod.SynodWarning, match="needs a real cluster"):
        client.drain()
    assert client.get(job_id).state == "ready"


@pytest.mark.anyio
async def test_the_async_test_client_drains_groups_and_records_schedules() -> None:
    client = AsyncTestClient(tasks)
    job_id = await client.submit(synod.group([tasks.day.job(3)], then=tasks.ordinals.job()))
    await client.schedules.set("broken", every=timedelta(hours=1), job=synod.group([tasks.day.job(INVALID_DAY)]))
    assert [(await client.schedules.trigger("broken")).outcome for _ in range(2)] == ["fired", "skipped"]
    with pytest.raises(synod.JobFailedError) as raised:
        await client.drain()
    assert raised.value.error_type == "ValueError"
    assert [job.state async for job in client.list()] == ["failed", "succeeded"]
    assert await client.result(job_id) == [3]


def test_a_step_with_a_description_keeps_the_type_of_its_result(client: synod.Client) -> None:
    flow = synod.Workflow(description="每晚汇总").step("load", tasks.day.job(2), description="加载")
    job_id = client.submit(flow)
    job = client.wait(job_id)
    assert job.parts is not None
    assert [job.spec["description"], job.parts.steps[0].description] == ["每晚汇总", "加载"]
    assert client.run(flow) == {"load": date(1, 1, 2)}
