"""How a test client runs races. The rules that a cluster shares are in tools/e2e/src/scenarios."""

import asyncio
from datetime import timedelta

import pytest

import synod
from synod.testing import AsyncTestClient, TestClient

HOUR = timedelta(hours=1)


@synod.task
def courier(hours: int) -> str:
    context = synod.current_context()
    for hour in range(hours):
        context.sleep(f"hour-{hour}", HOUR)
    return context.step("deliver", lambda: "delivered")


@pytest.mark.parametrize("interrupt_steps", [False, True])
def test_skipped_time_adds_up_for_all_jobs_of_a_race(interrupt_steps: bool) -> None:
    reminders: list[str] = []

    @synod.task
    async def order() -> str:
        context = synod.current_async_context()
        delivery = await context.start("delivery", courier.job(6))
        for number in range(10):
            first = await context.select(f"wait-{number}", calls=[delivery], timeout=2.4 * HOUR)
            if isinstance(first, synod.SelectedCall):
                return first.result()
            await context.step(f"remind-{number}", lambda: reminders.append("late"))
        return "lost"

    async def run() -> object:
        client = AsyncTestClient(interrupt_steps=interrupt_steps)
        return await client.run(order.job())

    assert asyncio.run(run()) == "delivered"
    assert len(reminders) == 2


def test_a_callers_sleep_is_not_skipped_while_the_job_that_it_has_started_can_run() -> None:
    @synod.task
    def order() -> bool:
        context = synod.current_context()
        delivery = context.start("delivery", courier.job(1))
        context.sleep("rest", 2 * HOUR)
        return isinstance(context.select("look", calls=[delivery], timeout=timedelta(0)), synod.SelectedCall)

    assert TestClient().run(order.job()) is True


@pytest.mark.parametrize(("hours", "state"), [(1, "succeeded"), (3, "waiting")])
def test_drain_skips_the_sleeps_of_a_race_only_up_to_its_next_timeout(hours: int, state: str) -> None:
    @synod.task
    def order() -> None:
        context = synod.current_context()
        context.select("done", calls=[context.start("delivery", courier.job(hours))], timeout=1.5 * HOUR)

    client = TestClient()
    job_id = client.submit(order.job())
    client.drain()
    assert client.get(job_id).state == state


def test_waiting_for_a_select_that_nothing_can_end_names_the_signal_to_give() -> None:
    @synod.task
    def order() -> None:
        synod.current_context().select("decision", signals=["approve"])

    client = TestClient()
    job_id = client.submit(order.job())
    with pytest.raises(synod.WaitTimeoutError, match=f"{job_id}.approve"):
        client.wait(job_id)
