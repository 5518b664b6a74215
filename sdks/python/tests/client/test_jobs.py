import pickle
import traceback
from datetime import datetime, timedelta, timezone
from typing import Any

import httpx
import pytest

from synod import errors
from synod.client import Client
from synod.models import JobSpec
from synod.testing.cluster import LocalCluster

HOUR = timedelta(hours=1)
LATER: JobSpec = {"exec": {"command": "true"}, "delay": HOUR}


def shell(script: str) -> JobSpec:
    return {"exec": {"command": "sh", "args": ["-c", script]}}


def test_resetting_a_time_that_is_right_restarts_no_schedule(synod_cluster: LocalCluster) -> None:
    with Client(synod_cluster.http_urls[0]) as direct:
        reset = direct.reset_time()
    assert reset.time.year >= 2025
    assert reset.schedules == 0


def test_synod_address_is_enough_and_urls_work_too(
    synod_cluster: LocalCluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SYNOD_ADDRESS", synod_cluster.env["SYNOD_ADDRESS"])
    with Client(submitter="billing") as found, Client(synod_cluster.http_urls[0] + "/") as direct:
        assert direct.get(found.submit(LATER)).submitter == "billing"
        assert direct.cluster_status().leader_id == "c1"
        assert "w1" in [worker.worker_id for worker in direct.workers()]
    with pytest.raises(errors.ClientClosedError):
        found.submit(LATER)


def test_a_spec_comes_back_in_python_types_and_can_be_submitted_again(client: Client) -> None:
    run_at = datetime.now(timezone(2 * HOUR)).replace(microsecond=123_000) + HOUR
    spec: JobSpec = {
        "exec": {"command": "cat", "stdin": b"\x00\xff", "env": {"snake_case": "größe"}},
        "run_at": run_at,
        "timeout": HOUR,
        "kill_grace": timedelta(0),
        "placement_key": "a",
    }
    stored = client.get(client.submit(spec)).spec
    assert {key: value for key, value in stored.items() if key in spec} == spec
    assert stored["placement"] == "consistentHash"
    assert client.get(client.submit(stored)).spec == stored


def test_an_idempotency_key_returns_the_first_job(client: Client, name: str) -> None:
    first = client.submit(LATER, idempotency_key=name, idempotency_key_lifetime=HOUR)
    second = client.submit(LATER, idempotency_key=name)
    assert (second, first.replayed, second.replayed) == (first, False, True)
    assert pickle.loads(pickle.dumps(first)) == first
    with pytest.raises(errors.ConflictError):
        client.submit(shell("true"), idempotency_key=name)


def test_lists_are_filtered_and_paginated(client: Client, name: str) -> None:
    ids = client.submit_many({**LATER, "labels": {"run": name}} for _ in range(7))
    submitted_at = client.get(ids[0]).submitted_at
    listed = client.list(labels={"run": name}, states=["waiting", "ready"], since=submitted_at, page_size=3)
    assert [job.job_id for job in listed] == ids[::-1]
    assert list(client.list(labels={"run": name}, until=submitted_at)) == []
    assert client.count(labels={"run": name}, group_by="state").groups[0].count == 7
    assert client.submit_many([]) == []


def test_a_payload_is_corrected_during_a_timed_pause(client: Client) -> None:
    client.queues.pause("corrected", for_=timedelta(hours=1))
    assert client.queues.get("corrected").paused_until is not None
    job_id = client.submit({"queue": "corrected", "handler": {"handler": "nobody", "payload": b"1"}})
    client.change(job_id, json=[2])
    assert client.get(job_id).spec["handler"]["payload"] == b"[2]"
    with pytest.raises(errors.SynodError, match="fencing token"):
        client.change(job_id, payload=b"3", fencing_token=1)
    client.cancel(job_id)


def test_a_large_correction_of_a_secret_payload_is_refused_before_its_upload(client: Client) -> None:
    job_id = client.submit({"handler": {"handler": "nobody", "payload": b"1", "secret_payload": True}})
    with pytest.raises(errors.InvalidArgumentError, match="secret"):
        client.change(job_id, payload=bytes(2**21))
    client.cancel(job_id)


def test_a_waiting_job_is_explained_changed_cancelled_and_copied(client: Client) -> None:
    assert client.plan([shell("true")])[0].workers is not None
    job_id = client.submit(LATER)
    assert client.explain(job_id).hindrances[0].code == "delay"
    client.change(job_id, priority=5)
    assert client.get(job_id).spec["priority"] == 5
    assert not client.cancel(job_id, reason="not needed").already_final
    with pytest.raises(errors.JobFailedError, match="was cancelled: not needed"):
        client.result(job_id)
    assert client.wait(client.resubmit(job_id)).state == "succeeded"


@pytest.mark.parametrize("timeout", [timedelta(0), timedelta(seconds=2.5)])
def test_a_wait_that_times_out_names_its_job_and_leaves_it_alone(client: Client, timeout: timedelta) -> None:
    with pytest.raises(errors.WaitTimeoutError) as caught:
        client.run(LATER, timeout=timeout)
    assert client.get(pickle.loads(pickle.dumps(caught.value)).job_id).state == "waiting"


def test_the_coordinator_holds_a_long_poll_until_the_job_ends(client: Client, synod_cluster: LocalCluster) -> None:
    job_id = client.submit({**LATER, "delay": timedelta(seconds=1.5)})
    url = f"{synod_cluster.http_urls[0]}/v1/jobs/{job_id}?wait=2m"
    headers = {"Prefer": "wait=1", "Authorization": f"Bearer {synod_cluster.token}"}
    response = httpx.get(url, headers=headers, timeout=None, trust_env=False)
    assert response.json()["state"] == "succeeded"


def test_a_failure_shows_stderr_even_after_pickling(client: Client) -> None:
    job_id = client.submit(shell("echo disk on fire >&2; exit 3"))
    with pytest.raises(errors.JobFailedError) as caught:
        client.result(job_id)
    error = pickle.loads(pickle.dumps(caught.value))
    assert "disk on fire" in "".join(traceback.format_exception(error))
    assert error.job.attempts[0].exit_code == 3
    assert not client.check_fence(job_id, error.job.attempts[0].fencing_token).current
    client.retry(job_id)
    assert len(client.wait(job_id).attempts) == 2


def test_output_is_read_as_bytes_or_lines(client: Client) -> None:
    job_id = client.submit(shell("seq 50000"))
    expected = "".join(f"{number}\n" for number in range(1, 50_001)).encode()
    assert b"".join(chunk.data for chunk in client.logs(job_id, follow=True)) == expected
    assert b"".join(chunk.data for chunk in client.logs(job_id, stdout_position=10)) == expected[10:]
    assert [line.text for line in client.lines(job_id, tail=2).lines] == ["49999", "50000"]


def test_events_start_with_the_block_and_resume_from_a_cursor(client: Client, name: str) -> None:
    with client.events(queue=name, types=["jobSubmitted"]) as events:
        first, second = client.submit_many([{**LATER, "queue": name}] * 2)
        assert next(events).job_id == first
    assert list(events) == []
    with client.events(
        queue=name, types=["jobSubmitted"], cursor=events.cursor, every=timedelta(milliseconds=100)
    ) as resumed:
        assert next(resumed).job_id == second


def test_an_unknown_job_is_not_found(client: Client) -> None:
    with pytest.raises(errors.NotFoundError):
        client.wait("j999999999")
    with pytest.raises(errors.NotFoundError):
        list(client.logs("j999999999", follow=True))


@pytest.mark.parametrize(
    ("options", "field"),
    [
        ({"delay": 5}, "delay"),
        ({"delay": -HOUR}, "delay"),
        ({"delay": timedelta(days=9999)}, "delay"),
        ({"delay_ms": 5}, "delay_ms"),
        ({"run_at": datetime(2030, 1, 1)}, "run_at"),
        ({"mode": "at_most_once"}, "mode"),
        ({"priority": True}, "priority"),
        ({"retry": {"jitter_percent": 500}}, "retry.jitter_percent"),
        ({"exec": {"command": "ls", "args": "-l"}}, "exec.args"),
        ({"labels": {"a": "\ud800"}}, "labels.a"),
    ],
)
def test_an_invalid_field_is_named_as_in_python(client: Client, options: Any, field: str) -> None:
    with pytest.raises(errors.InvalidArgumentError) as caught:
        client.submit(shell("true") | options)
    assert [violation.field for violation in caught.value.violations] == [field]


def test_an_oversized_batch_is_refused_and_not_taken_for_an_outage(client: Client) -> None:
    large: JobSpec = {"exec": {"command": "cat", "stdin": bytes(200_000)}}
    with pytest.raises(errors.InvalidArgumentError):
        client.submit_many([large] * 100)


def test_finished_jobs_are_deleted_one_by_one_or_by_a_filter(client: Client, name: str) -> None:
    first, second, pending = client.submit_many([{**LATER, "queue": name}] * 3)
    client.cancel(first)
    client.cancel(second)
    with pytest.raises(errors.ConflictError):
        client.delete(pending)
    assert client.delete(first).parent is None
    assert client.delete_many([], queue=name).job_ids == []
    assert client.delete_many(queue=name).job_ids == [second]
    assert [job.job_id for job in client.list(queue=name)] == [pending]


def test_the_result_of_a_deleted_task_is_an_error_and_not_none(client: Client) -> None:
    job_id = client.submit({"exec": {"command": "true"}, "array": {"size": 2}})
    client.wait(job_id)
    client.delete(f"{job_id}.0")
    with pytest.raises(errors.NotFoundError):
        client.result(job_id)
