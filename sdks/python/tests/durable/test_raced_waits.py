"""A race between a step and a wait has the true winner, in the first run and in every replay."""

import asyncio
import sys
from collections.abc import Awaitable, Callable
from datetime import datetime, timedelta, timezone
from typing import Any, NamedTuple

import pytest

import synod
from synod.testing import TestClient

HOUR = timedelta(hours=1)


class Clock:
    """The test client's time, which a test moves."""

    def __init__(self) -> None:
        self.time = datetime.now(timezone.utc)

    def now(self, _zone: object) -> datetime:
        return self.time


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> Clock:
    clock = Clock()
    monkeypatch.setattr("synod.testing.journal_record.datetime", clock)
    return clock


@synod.task
def check() -> None:
    pass


def signal(client: TestClient, job_id: str, _clock: object = None) -> None:
    client.signal(f"{job_id}.stop")


def send(client: TestClient, job_id: str, _clock: object = None) -> None:
    client.send(job_id, "stop")


def let_time_pass(_client: TestClient, _job_id: str, clock: Clock) -> None:
    clock.time += 2 * HOUR


def end_called_job(client: TestClient, job_id: str, _clock: object) -> None:
    journal = client.get(job_id).journal
    assert journal is not None
    client.cancel(next(entry for entry in journal.entries if entry.name == "stop").children[0].job_id)


class Rival(NamedTuple):
    wait: Callable[[synod.AsyncContext], Awaitable[Any]]
    arrive: Callable[[TestClient, str, Clock], None]


RIVALS = {
    "signal": Rival(lambda context: context.wait_for_signal("stop"), signal),
    "message": Rival(lambda context: context.receive("stop"), send),
    "sleep": Rival(lambda context: context.sleep("stop", HOUR), let_time_pass),
    "signal's timeout": Rival(lambda context: context.wait_for_signal("stop", timeout=HOUR), let_time_pass),
    "receive's timeout": Rival(lambda context: context.receive("stop", timeout=HOUR), let_time_pass),
    "select": Rival(lambda context: context.select("first", topics=["stop"]), send),
    "called job": Rival(lambda context: context.call("stop", check.job()), end_called_job),
}


async def turns() -> None:
    for _ in range(200):
        await asyncio.sleep(0)


async def first_of(*, cancels: bool = True, **rivals: Awaitable[Any]) -> str:
    """Names the first to end. If several have ended, the first listed one counts."""
    tasks = {name: asyncio.ensure_future(rival) for name, rival in rivals.items()}
    done, pending = await asyncio.wait(tasks.values(), return_when=asyncio.FIRST_COMPLETED)
    for task in tasks.values():
        task.add_done_callback(lambda it: it.cancelled() or it.exception())
    for task in pending if cancels else ():
        task.cancel()
    winner = next(name for name, task in tasks.items() if task in done)
    if not isinstance(error := tasks[winner].exception(), Exception | None):
        raise error
    return winner


@pytest.mark.parametrize("rival", RIVALS.values(), ids=RIVALS)
@pytest.mark.parametrize("ending", ["succeeds", "fails", "is interrupted"])
@pytest.mark.parametrize("cancels", [True, False])
@pytest.mark.parametrize(("arrives_in", "winner"), [("pick", "wait"), ("pack", "wait"), ("ship", "step")])
def test_every_attempt_has_the_true_winner(
    rival: Rival, ending: str, cancels: bool, arrives_in: str, winner: str, clock: Clock
) -> None:
    client = TestClient(interrupt_steps=ending == "is interrupted")
    winners: list[str] = []

    @synod.task
    async def order() -> None:
        context = synod.current_async_context()

        async def step(name: str) -> None:
            async def work() -> None:
                await turns()
                if name == arrives_in:
                    rival.arrive(client, context.job_id, clock)
                if name == "pack" and ending == "fails":
                    raise LookupError("out of stock")

            await context.step(name, work)

        async def prepare() -> None:
            await step("pick")
            await step("pack")

        winners.append(await first_of(step=prepare(), wait=rival.wait(context), cancels=cancels))
        await step("ship")
        await step("bill")
        if context.attempt == 1:
            context.snooze(timedelta(0))

    assert client.wait(client.submit(order.job())).state == "succeeded"
    assert len(winners) > 1
    assert set(winners) == {winner}


@pytest.mark.parametrize("rival", RIVALS.values(), ids=RIVALS)
@pytest.mark.parametrize("order_of_rivals", [("step", "wait"), ("wait", "step")], ids=" and ".join)
@pytest.mark.parametrize("depth", [0, 1, 3])
def test_a_step_that_blocks_the_loop_loses_to_a_wait_that_ends_meanwhile(
    rival: Rival, order_of_rivals: tuple[str, str], depth: int, clock: Clock
) -> None:
    client = TestClient()
    winners: list[str] = []

    @synod.task
    async def order() -> None:
        context = synod.current_async_context()

        async def wait_inside_tasks(count: int) -> None:
            await (asyncio.create_task(wait_inside_tasks(count - 1)) if count else rival.wait(context))

        rivals: dict[str, Any] = {
            "step": context.step("pack", lambda: rival.arrive(client, context.job_id, clock)),
            "wait": wait_inside_tasks(depth),
        }
        winners.append(await first_of(**{name: rivals[name] for name in order_of_rivals}))
        await context.step("next", turns)
        if context.attempt == 1:
            context.snooze(timedelta(0))

    assert client.wait(client.submit(order.job())).state == "succeeded"
    assert winners == ["wait", "wait"]


def test_a_blocking_step_loses_to_a_wait_that_follows_a_cancelled_one(clock: Clock) -> None:
    client = TestClient()

    @synod.task
    async def order() -> str:
        context = synod.current_async_context()
        await first_of(step=context.step("pick", turns), wait=context.sleep("first limit", HOUR))
        pack = context.step("pack", lambda: let_time_pass(client, context.job_id, clock))
        return await first_of(step=pack, wait=context.sleep("second limit", HOUR))

    assert client.wait(client.submit(order.job())).attempts[-1].result == b'"wait"'


def test_a_plain_step_that_fails_keeps_the_next_one_in_its_gather_from_running() -> None:
    shipped: list[bool] = []

    @synod.task
    async def order() -> None:
        context = synod.current_async_context()
        await asyncio.gather(context.step("charge", lambda: 1 / 0), context.step("ship", lambda: shipped.append(True)))

    client = TestClient()
    assert client.wait(client.submit(order.job())).state == "failed"
    assert shipped == []


@pytest.mark.parametrize("combinator", ["gather", "TaskGroup", "wait_for"])
@pytest.mark.parametrize("rival", ["signal", "message", "sleep"])
def test_a_handler_that_awaits_both_gets_both_outcomes(combinator: str, rival: str, clock: Clock) -> None:
    if combinator == "TaskGroup" and sys.version_info < (3, 11):
        pytest.skip("task groups need Python 3.11")
    client = TestClient()

    @synod.task
    async def order() -> str:
        context = synod.current_async_context()

        async def pack() -> str:
            await turns()
            RIVALS[rival].arrive(client, context.job_id, clock)
            return "packed"

        step: Any = context.step("pack", pack)
        wait: Any = RIVALS[rival].wait(context)
        if sys.version_info >= (3, 11) and combinator == "TaskGroup":
            async with asyncio.TaskGroup() as group:
                packing = group.create_task(step)
                group.create_task(wait)
            return str(packing.result())
        if combinator == "wait_for":
            step = asyncio.wait_for(step, HOUR.seconds)
        return str((await asyncio.gather(step, wait))[0])

    job = client.wait(client.submit(order.job()))
    assert [attempt.result for attempt in job.attempts] == [b'"packed"']


def test_a_cancelled_receive_leaves_its_message_for_the_next_wait() -> None:
    client = TestClient()

    @synod.task
    async def order() -> int:
        context = synod.current_async_context()
        await first_of(step=context.step("pack", turns), wait=context.receive("stop"))
        await context.step("ship", lambda: send(client, context.job_id))
        await first_of(step=context.step("bill", turns), wait=context.sleep("limit", HOUR))
        return len(await context.receive("later"))

    assert client.wait(client.submit(order.job())).attempts[-1].result == b"1"


def test_a_receive_that_is_cancelled_beside_a_step_gives_its_message_back() -> None:
    client = TestClient()

    @synod.task
    async def order() -> int:
        context = synod.current_async_context()
        await context.step("send", lambda: send(client, context.job_id))
        is_packed = asyncio.Event()
        pack = asyncio.ensure_future(context.step("pack", is_packed.wait))
        await first_of(wait=context.receive("stop"), patience=turns())
        is_packed.set()
        await pack
        return len(await context.receive("later", timeout=timedelta(0)))

    assert client.wait(client.submit(order.job())).attempts[-1].result == b"1"


def test_an_early_signal_wins_against_a_step_that_never_yields_and_the_undo_follows_that_step() -> None:
    client = TestClient()
    done: list[str] = []

    @synod.task
    async def order() -> None:
        context = synod.current_async_context()
        await context.step("signal", lambda: signal(client, context.job_id))
        pack = context.step("pack", lambda: done.append("pack"))
        done.append(await first_of(step=pack, wait=context.wait_for_signal("stop")))
        await context.step("unpack", lambda: done.append("unpack"))

    journal = client.wait(client.submit(order.job())).journal
    assert done == ["pack", "wait", "unpack"]
    assert journal is not None
    assert [(it.name, it.state) for it in journal.entries[1:]] == [
        (name, "succeeded") for name in ("stop", "pack", "unpack")
    ]


def test_a_signal_between_a_lost_race_and_a_restart_counts_for_the_next_round() -> None:
    client = TestClient()

    @synod.task
    async def order() -> None:
        context = synod.current_async_context()
        if context.attempt > 1:
            await context.wait_for_signal("stop")
            return
        await first_of(step=context.step("pack", turns), wait=context.wait_for_signal("stop"))
        signal(client, context.job_id)
        context.restart()

    assert client.wait(client.submit(order.job())).state == "succeeded"


def test_a_plain_retry_awaits_a_signal_again_that_was_rejected_beside_a_step() -> None:
    client = TestClient()

    @synod.task
    async def order() -> None:
        context = synod.current_async_context()

        async def pack() -> None:
            await turns()
            client.signal(f"{context.job_id}.approve", reject=True)

        await asyncio.gather(context.step("pack", pack), context.wait_for_signal("approve"))

    job_id = client.submit(order.job())
    assert client.wait(job_id).state == "failed"
    client.retry(job_id)
    client.signal(f"{job_id}.approve")
    assert client.wait(job_id).state == "succeeded"


@pytest.mark.release
def test_a_thousand_calls_with_the_longest_names_can_be_open_while_selects_time_out() -> None:
    @synod.task
    def fan_out() -> None:
        context = synod.current_context()
        calls = [context.start(str(index).rjust(128, "c"), check.job()) for index in range(1000)]
        for number in range(5):
            context.select(f"look-{number}", calls=calls, timeout=timedelta(0))

    client = TestClient()
    assert client.wait(client.submit(fan_out.job())).state == "succeeded"


@pytest.mark.parametrize("has_step", [False, True])
def test_a_job_ends_with_the_value_of_its_shorter_last_try(has_step: bool) -> None:
    @synod.task
    def load() -> None:
        context = synod.current_context()
        if not context.is_last_try:
            if has_step:
                context.step("connect", lambda: None)
            for row in range(3):
                context.publish(row)
        context.publish("gave up" if context.is_last_try else "will retry")
        raise OSError("the database is down")

    client = TestClient()
    journal = client.wait(client.submit(load.with_options(retry={"max_attempts": 2}).job())).journal
    assert journal is not None
    assert journal.published is not None
    assert journal.published.value == '"gave up"'
