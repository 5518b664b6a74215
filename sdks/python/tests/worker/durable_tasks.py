"""Durable tasks for a real worker. Each step appends its name to the file `ran`."""

import asyncio
import os
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path

import synod


@dataclass
class Charge:
    key: str


class Declined(Exception):
    pass


def note(name: str) -> None:
    with open("ran", "a") as file:
        file.write(f"{name}\n")


def pay(key: str) -> Charge:
    note("charge")
    return Charge(key)


def decline() -> None:
    note("decline")
    raise Declined(51)


@synod.task(name="double")
def double(number: int) -> int:
    return 2 * number


@synod.task(name="order", retry={"max_attempts": 2})
def order() -> list[object]:
    context = synod.current_context()
    charge = context.step("charge", pay)
    try:
        context.step("decline", decline)
    except Declined as error:
        code = error.args[0]
    context.step("refund", lambda: note("refund"))
    if context.attempt == 1:
        os._exit(1)
    context.sleep("cool-off", timedelta(milliseconds=50))
    answer = context.wait_for_signal("approve", prompt="Ship it?")
    return [len(charge.key), code, answer, context.call_all("double", [double.job(1), double.job(2)])]


@synod.task(name="async_order")
async def async_order() -> int:
    context = synod.current_async_context()
    await asyncio.gather(
        context.step("charge", pay),
        context.step("mail", lambda: asyncio.to_thread(note, "mail")),
        context.sleep("cool-off", timedelta(milliseconds=50)),
    )
    try:
        await context.wait_for_signal("never", timeout=timedelta(milliseconds=50))
    except synod.SignalTimedOut:
        return await context.call("double", double.job(21))
    return 0


@synod.task(name="repeats_a_name", retry={"max_attempts": 3})
def repeats_a_name() -> None:
    for _ in range(2):
        synod.current_context().step("same", lambda: note("same"))


# Like the errors of some libraries, this class can't be found in its module under its own name.
GENERATED_ERRORS: dict[str, type[Exception]] = {"Throttled": type("Throttled", (Exception,), {})}


@synod.task(name="catch_in_replay")
def catch_in_replay(is_generated: bool) -> str:
    context = synod.current_context()
    error_class = GENERATED_ERRORS["Throttled"] if is_generated else Declined

    def fail() -> None:
        raise error_class

    try:
        context.step("fail", fail)
    except error_class:
        context.sleep("nap", timedelta(milliseconds=1))
        return f"caught in attempt {context.attempt}"
    return "not raised"


@synod.task(name="cart", unique_key="cart")
def cart(items: list[int]) -> list[object]:
    context = synod.current_context()
    [message] = context.receive("next")
    if message.topic == "add":
        context.restart([*items, message.data])
    try:
        context.step("pay", decline, retry={"max_attempts": 2, "initial": timedelta(seconds=1.3), "jitter_percent": 0})
    except synod.StepFailed as error:
        failure = f"{error.error_name} {error.tries}"
    # The replay lists the jobs in another order.
    is_replay = context.step("attempt", lambda: context.attempt) != context.attempt
    return [failure, context.call_all("double", map(double.job, sorted(items, reverse=is_replay)))]


@synod.task(name="booking", clean_up_timeout=timedelta(minutes=2))
def booking() -> None:
    context = synod.current_context()

    def book() -> None:
        Path("started").touch()
        context.wait_cancelled()

    try:
        context.step("book", book)
    except synod.JobCancelled:
        context.step("undo", lambda: note("undo"))
        raise


@synod.task(name="async_booking", clean_up_timeout=timedelta(minutes=2))
async def async_booking() -> None:
    context = synod.current_async_context()

    async def book() -> None:
        Path("started").touch()
        await asyncio.Event().wait()

    try:
        await context.step("book", book, timeout=timedelta(minutes=2))
    except synod.JobCancelled:
        await context.sleep("pause", timedelta(milliseconds=1))
        await context.step("undo", lambda: note("undo"))


@synod.task(name="convert", retry_for=(OSError,))
def convert(crashes: int) -> str:
    context = synod.current_context()

    def work() -> str:
        if context.attempt <= crashes:
            os._exit(1)
        return f"converted in attempt {context.attempt}"

    try:
        return context.step("convert", work, retry={"max_attempts": 2, "initial": timedelta(0)})
    except synod.StepFailed as error:
        return f"{error.error_name} {error.tries}"


@synod.task(name="crash_after_step")
def crash_after_step() -> None:
    synod.current_context().step("charge", pay, retry={})
    os._exit(1)


# On a slow machine, the first attempts may time out before their steps start.
@synod.task(name="hang_twice", timeout=timedelta(seconds=1), retry={"max_attempts": 100, "backoff": "fixed"})
async def hang_twice() -> None:
    context = synod.current_async_context()
    steps = [context.step(name, asyncio.Event().wait, retry={"initial": timedelta(hours=1)}) for name in ("a", "b")]
    await asyncio.gather(*steps)
