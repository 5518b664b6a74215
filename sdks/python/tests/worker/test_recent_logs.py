"""The output of finished attempts that a worker keeps in memory."""

import pytest

from synod.worker.core.output.attempt_log import AttemptLog, RecentLogs


def log_of(size_bytes: int) -> AttemptLog:
    log = AttemptLog()
    log.append(b"x" * size_bytes, is_stderr=False)
    return log


@pytest.mark.parametrize(("jobs", "size_bytes"), [(1_100, 10), (20, 256 * 1024)])
def test_a_busy_queue_pushes_out_only_its_own_logs(jobs: int, size_bytes: int) -> None:
    logs = RecentLogs()
    logs.add("nightly", 1, "cron", log_of(100_000))
    for job in range(1, jobs + 1):
        logs.add(f"j{job}", 1, "web", log_of(size_bytes))
    assert [logs.find(job_id, 1) is not None for job_id in ("nightly", "j1", f"j{jobs}")] == [True, False, True]
