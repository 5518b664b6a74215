import sys
from contextlib import suppress
from datetime import timedelta
from typing import Any

import pytest

import synod
from synod.models import Job, JobSpec
from synod.testing import TestClient, run_handler

if sys.version_info < (3, 11):
    from exceptiongroup import ExceptionGroup

MINUTE = timedelta(minutes=1)
ERRORS = {
    "subclass": ConnectionError(),
    "other": ValueError(),
    "listed group": ExceptionGroup("", [OSError(), ExceptionGroup("", [ConnectionError()])]),
    "mixed group": ExceptionGroup("", [OSError(), ValueError()]),
}


@synod.handler("fetch")
def fetch(_: None, context: synod.Context) -> None:
    try:
        raise ConnectionError("busy")
    except OSError:
        context.retry(MINUTE)


@synod.handler("give-up")
def give_up(_: None, context: synod.Context) -> str:
    with suppress(synod.RetryRefused, synod.Retry):
        context.retry()
    return "gave up"


@synod.handler("picky", retry_for=(OSError,))
def picky(kind: str) -> None:
    raise ERRORS[kind]


def finished(job: synod.HandlerJob[Any] | JobSpec) -> Job:
    client = TestClient(fetch, give_up, picky)
    return client.wait(client.submit(job))


@pytest.mark.parametrize(
    ("options", "tries"),
    [
        ({}, 4),
        ({"retry": {"max_attempts": 2}}, 2),
        ({"retry": {"max_attempts": 3, "not_retried_errors": ["ConnectionError"]}}, 3),
        ({"mode": "atMostOnce"}, 1),
    ],
)
def test_requested_retries_use_up_the_tries_and_end_with_the_original_error(options: Any, tries: int) -> None:
    job = finished(fetch.job(**options))
    assert job.state == "failed"
    assert [attempt.message for attempt in job.attempts] == ["ConnectionError: busy"] * tries


def test_a_handler_can_catch_the_refusal_of_a_retry_but_not_the_retry() -> None:
    job = finished(give_up.job(retry={"max_attempts": 2}))
    assert [(attempt.state, attempt.error_type) for attempt in job.attempts] == [("failed", "Retry"), ("succeeded", "")]


def test_run_handler_raises_the_retry_or_on_the_last_try_its_error() -> None:
    with pytest.raises(synod.Retry) as raised:
        run_handler(fetch, None)
    assert (raised.value.delay, type(raised.value.error)) == (MINUTE, ConnectionError)
    with pytest.raises(ConnectionError):
        run_handler(fetch, None, synod.Context(job_id="j1", is_last_try=True))


@pytest.mark.parametrize(("kind", "tries"), [("subclass", 4), ("other", 1), ("listed group", 4), ("mixed group", 1)])
def test_retry_for_alone_retries_only_its_classes_even_in_a_job_by_name(kind: str, tries: int) -> None:
    job = finished({"handler": {"handler": "picky", "payload": f'"{kind}"'.encode()}})
    assert len(job.attempts) == tries


@pytest.mark.parametrize(
    ("kind", "not_retried", "tries"), [("subclass", "", 5), ("other", "", 1), ("subclass", "ConnectionError", 1)]
)
def test_retry_for_narrows_the_policy_of_a_job(kind: str, not_retried: str, tries: int) -> None:
    job = finished(picky.job(kind, retry={"max_attempts": 5, "not_retried_errors": [not_retried or "KeyError"]}))
    assert len(job.attempts) == tries


@pytest.mark.parametrize(
    "options",
    [
        {"retry_for": "OSError"},
        {"retry_for": (OSError(),)},
        {"soft_timeout": 5},
        {"soft_timeout": MINUTE, "timeout": MINUTE},
    ],
)
def test_an_invalid_option_is_refused_where_the_handler_is_defined(options: Any) -> None:
    with pytest.raises((TypeError, ValueError), match=next(iter(options))):
        synod.handler("invalid", **options)(lambda: None)
