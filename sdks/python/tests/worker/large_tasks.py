import asyncio
from datetime import timedelta
from pathlib import Path

import synod

TIMEOUT = timedelta(seconds=3)


@synod.task(name="shout")
def shout(text: str) -> str:
    return text.upper()


@synod.task(name="shout_async")
async def shout_async(text: str) -> str:
    return text.upper()


@synod.task(name="result_sizes")
def result_sizes() -> list[int]:
    results = synod.current_context().results
    return [len(results["one"]), *map(len, results["many"])]


@synod.task(name="gathers")
async def gathers(text: str = "") -> list[int]:
    context = synod.current_async_context()
    if not text:
        context.restart("r" * 300_000)

    async def step(index: int) -> int:
        return len(await context.step(str(index), lambda: "s" * (60_000 + index)))

    sizes = await asyncio.gather(*map(step, range(6)))
    shouted = await context.call_all("shouts", [shout.job(text), *[shout.job("c" * 60_000)] * 4])
    return [*sizes, *map(len, shouted)]


@synod.task(name="returns_much", timeout=TIMEOUT)
def returns_much(in_step: bool) -> str:
    def work() -> str:
        return "w" * 100_000

    return synod.current_context().step("work", work) if in_step else work()


@synod.task(name="replays")
def replays() -> str:
    context = synod.current_context()
    try:
        text = context.step("fetch", lambda: context.job_id * 100_000)
    except Exception:
        return "caught"
    context.wait_for_signal("go")
    return text


@synod.on_attempt("succeeded")
def record_sizes(event: synod.AttemptEvent) -> None:
    if event.handler == shout.name:
        with Path("sizes").open("a") as sizes:
            print(len(event.payload["text"]), len(event.result), file=sizes)
