"""In the test client, only one path of a patch runs, wherever an attempt ends. That client has no timeouts for jobs."""

from collections.abc import Callable
from datetime import timedelta
from typing import Any

import pytest

import synod
from synod.testing import TestClient


def reserve_and_charge(*, is_new: bool, reach: Callable[[str], None]) -> None:
    """The new code replaces the step `charge` behind a patch."""
    context = synod.current_context()
    context.step("reserve", lambda: reach("reserve"))
    reach("before the patch")
    charge = "charge with tax" if is_new and context.patched("tax") else "charge"
    reach("after the patch")
    context.step(charge, lambda: reach(charge))
    reach("before the return")


@pytest.mark.parametrize(
    ("old_attempt", "ends_at", "charge"),
    [
        (1, "reserve", "charge with tax"),
        (1, "before the patch", "charge"),
        (1, "after the patch", "charge"),
        (1, "charge", "charge"),
        (1, "before the return", "charge"),
        (2, "reserve", "charge"),
        (2, "before the patch", "charge"),
        (2, "after the patch", "charge with tax"),
        (2, "charge", "charge with tax"),
        (2, "before the return", "charge with tax"),
    ],
)
def test_an_order_that_is_cancelled_and_retried_with_other_code_charges_under_one_name(
    old_attempt: int, ends_at: str, charge: str
) -> None:
    client = TestClient()
    points: set[str] = set()

    @synod.task
    def order() -> None:
        context = synod.current_context()

        def reach(point: str) -> None:
            points.add(point)
            if context.attempt == 1 and point.startswith(ends_at):
                client.cancel(context.job_id)
                raise synod.Cancelled("cancelled")

        reserve_and_charge(is_new=context.attempt != old_attempt, reach=reach)

    job_id = client.submit(order.job())
    assert client.wait(job_id).state == "cancelled"
    client.retry(job_id)
    assert client.wait(job_id).state == "succeeded"
    assert [point for point in points if point.startswith("charge")] == [charge]


@pytest.mark.parametrize(("old_attempt", "charge"), [(1, "charge with tax"), (2, "charge"), (3, "charge with tax")])
def test_an_order_whose_steps_are_interrupted_charges_once(old_attempt: int, charge: str) -> None:
    client = TestClient(interrupt_steps=True)
    points: list[str] = []

    @synod.task
    def order() -> None:
        reserve_and_charge(is_new=synod.current_context().attempt != old_attempt, reach=points.append)

    assert client.wait(client.submit(order.job())).state == "succeeded"
    assert [point for point in points if point.startswith("charge")] == [charge]


@pytest.mark.parametrize("method", ["snooze", "retry"])
@pytest.mark.parametrize("options", [{}, {"timeout": timedelta(minutes=1)}, {"retry": {"max_attempts": 3}}])
def test_an_old_step_that_postpones_its_job_keeps_it_on_the_old_path(method: str, options: dict[str, Any]) -> None:
    client = TestClient()
    charges: list[str] = []

    @synod.task(retry={"max_attempts": 2})
    def order() -> None:
        context = synod.current_context()
        name = "charge with tax" if context.attempt > 1 and context.patched("tax") else "charge"

        def charge() -> None:
            charges.append(name)
            if len(charges) == 1:
                getattr(context, method)(timedelta(0))

        context.step(name, charge, **options)

    assert client.wait(client.submit(order.job())).state == "succeeded"
    assert charges == ["charge", "charge"]
