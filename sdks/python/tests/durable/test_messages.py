"""Messages and restarts in the test clients."""

import asyncio
from contextlib import suppress
from datetime import timedelta
from typing import Any

import pytest

import synod
from synod.testing import AsyncTestClient, TestClient

HOUR = timedelta(hours=1)


@synod.task(unique_key="cart")
async def cart(items: list[str]) -> list[str]:
    context = synod.current_async_context()
    if messages := await context.receive("next", topics=["add"], max=2, timeout=HOUR):
        context.restart([*items, "+".join(message.data for message in messages)])
    return items


@synod.task
def first_message() -> Any:
    [message] = synod.current_context().receive("first")
    return message["data"]


def test_messages_by_key_create_one_job_and_arrive_in_order_and_in_batches() -> None:
    async def scenario() -> None:
        client = AsyncTestClient()
        sent = [await client.send(cart.job([]), "add", item) for item in "aab"]
        assert [it.created for it in sent] == [True, False, False]
        job_id = sent[0].job_id
        await client.drain()
        await client.send(job_id, "other")
        assert (await client.get(job_id)).wait_reason == "message"
        await client.send(cart.job([]), "add", "c")
        assert await client.result(job_id) == ["a+a", "b", "c"]
        journal = (await client.get(job_id)).journal
        assert journal and (journal.restarts, journal.unread_count) == (3, 1)

    asyncio.run(scenario())


def test_a_resend_is_safe_after_the_job_has_finished_but_a_new_message_is_refused() -> None:
    client = TestClient()
    job_id = client.submit(first_message.job())
    with pytest.raises(synod.WaitTimeoutError, match="without a message"):
        client.wait(job_id)
    client.send(job_id, "add", 1, idempotency_key="once")
    assert client.result(job_id) == 1
    assert client.send(job_id, "add", 1, idempotency_key="once").replayed
    with pytest.raises(synod.ConflictError, match="idempotency key"):
        client.send(job_id, "add", 2, idempotency_key="once")
    with pytest.raises(synod.ConflictError, match="has finished"):
        client.send(job_id, "add", 2)


def test_a_large_message_arrives_unless_the_payload_of_its_job_is_secret() -> None:
    client = TestClient()
    text = "x" * 1_000_000
    job_id = client.submit(first_message.job())
    client.send(job_id, "add", text)
    assert client.result(job_id) == text
    secret_id = client.submit({"handler": {"handler": "login", "payload": b"{}", "secret_payload": True}})
    with pytest.raises(synod.InvalidArgumentError, match="secret payload"):
        client.send(secret_id, "add", text)


def test_a_full_mailbox_and_a_key_of_another_handler_refuse_a_message() -> None:
    client = TestClient()
    for _ in range(1_000):
        client.send(cart.job([]), "add", "x" * 1_000)
    with pytest.raises(synod.ResourceExhaustedError, match="is full"):
        client.send(cart.job([]), "add", "x" * 60_000)
    with pytest.raises(synod.ConflictError, match="another handler"):
        client.send(first_message.with_options(unique_key="cart").job(), "add")


@pytest.mark.parametrize(("fresh", "expected"), [(False, 2), (True, 1)])
def test_a_retry_gets_the_unread_messages_and_a_fresh_one_also_the_received(fresh: bool, expected: int) -> None:
    client = TestClient()
    job_id = client.submit(first_message.job())
    client.send(job_id, "add", 1)
    client.send(job_id, "add", 2)
    assert client.result(job_id) == 1
    client.retry(job_id, fresh=fresh)
    assert client.result(job_id) == expected


def test_a_consumer_receives_a_message_that_arrives_while_it_ends() -> None:
    client = TestClient()

    @synod.task(unique_key="account")
    def consume() -> list[synod.Message]:
        context = synod.current_context()
        messages = context.receive("events", timeout=timedelta(0))
        client.send(context.job_id, "late", idempotency_key="late")
        return messages

    assert client.run(consume.job()) == [synod.Message("late")]


def test_a_loop_of_restarts_outlasts_the_journal_and_gets_new_keys() -> None:
    keys: set[str] = set()

    @synod.handler("bill")
    def bill(month: int, context: synod.Context) -> int:
        context.step("charge", lambda key: keys.add(key))
        context.sleep("month", HOUR)
        if month < 510:
            # Catching the exception doesn't prevent the restart.
            with suppress(synod.Restarted):
                context.restart(month + 1)
        return month

    assert TestClient(bill).run(bill.job(1)) == len(keys) == 510


@pytest.mark.parametrize(
    ("call", "advice"),
    [
        (lambda it: it.receive("inbox", topics="add"), "must be a list"),
        (lambda it: it.receive("inbox", topics=[""]), "invalid topic"),
        (lambda it: it.receive("inbox", max=0), "from 1 to 1000"),
        (lambda it: it.restart("one"), "payload of restart"),
        (lambda it: it.restart(1, 2), "payload of restart"),
        (lambda it: it.step("outer", lambda: it.restart()), "nested inside"),
    ],
)
def test_a_misused_receive_or_restart_fails_the_job_with_advice(call: Any, advice: str) -> None:
    @synod.task
    def misuse(number: int) -> None:
        call(synod.current_context())

    with pytest.raises(synod.JobFailedError, match=advice):
        TestClient().run(misuse.job(1))
