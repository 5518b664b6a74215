"""When a job of a test client expires."""

from datetime import datetime, timedelta, timezone

from synod.models import Job


def misses_its_start(job: Job) -> bool:
    """Whether a job can no longer start in time. Its delay counts, although a test client skips it."""
    was_retried = job.revision > 1
    if job.attempts or job.state not in ("waiting", "ready") or was_retried:
        return False
    now = datetime.now(timezone.utc)
    # A cluster creates a child job only when its turn has come.
    submitted_at = now if job.parent else job.submitted_at
    not_before = max(job.spec.get("run_at", submitted_at), submitted_at + job.spec.get("delay", timedelta(0)))
    if "array" in job.spec:
        # An array expires only during its delay. After that, its tasks do.
        return not_before > submitted_at and "expires_at" in job.spec and job.spec["expires_at"] <= not_before
    if "expires_at" in job.spec and job.spec["expires_at"] <= max(now, not_before):
        return True
    return "schedule_to_start_timeout" in job.spec and now - not_before >= job.spec["schedule_to_start_timeout"]
