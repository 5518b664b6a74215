"""The test clients in a test that has frozen time."""

from __future__ import annotations

import asyncio
from dataclasses import dataclass
from datetime import date, datetime, timedelta, timezone

import freezegun
import pytest

import synod
from synod.testing import AsyncTestClient, TestClient

pytestmark = pytest.mark.filterwarnings("error")


@dataclass
class Visit:
    at: datetime | None


def test_annotations_that_are_resolved_under_freezegun_still_take_dates() -> None:
    @synod.task
    def remind(day: date, visit: Visit) -> datetime:
        assert visit.at is not None and visit.at.date() == day
        return visit.at

    with freezegun.freeze_time("2020-01-01"):
        now = datetime.now(timezone.utc)
        assert TestClient().run(remind.job(date.today(), Visit(now))) == now
    later = datetime(2021, 1, 1, tzinfo=timezone.utc)
    assert TestClient().run(remind.job(later.date(), Visit(later))) == later


def test_the_test_clients_finish_sleeps_and_retries_under_freezegun() -> None:
    @synod.task(retry={"max_attempts": 2})
    def flaky() -> int | None:
        context = synod.current_context()
        context.sleep("nap", timedelta(hours=1))
        if context.failures == 0:
            raise ConnectionError
        return context.failures

    with freezegun.freeze_time("2020-01-01"):
        assert TestClient().run(flaky.job()) == 1
        assert asyncio.run(AsyncTestClient().run(flaky.job())) == 1
