"""In the test client, only one path of a patch runs, wherever an attempt ends. That client has no timeouts for jobs."""

from collections.abc import Callable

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
