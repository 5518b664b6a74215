"""The unique keys that the jobs of a test client have reserved with `unique_for`. They expire by the test's clock."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime, timedelta, timezone
from typing import NamedTuple

from synod.errors import ConflictError
from synod.models import Job, JobSpec


class _Reservation(NamedTuple):
    job_id: str
    duration: timedelta
    """How long the key stays reserved after the job's end."""


class ReservedKeys:
    def __init__(self, jobs: Mapping[str, Job]) -> None:
        self._jobs = jobs
        self._reservations: dict[tuple[str, str | None], _Reservation] = {}

    def holder_of(self, spec: JobSpec) -> Job | None:
        """Returns the job that has reserved the spec's key. That job may have finished, but has not been deleted."""
        reservation = self._reservations.get(key_in_queue(spec))
        if reservation is None or (job := self._jobs.get(reservation.job_id)) is None:
            return None
        if job.finished_at is None or datetime.now(timezone.utc) < job.finished_at + reservation.duration:
            return job
        return None

    def reserve(self, spec: JobSpec, job_id: str) -> None:
        """Reserves a free key for the job that has answered a submission or a send, if the spec asks for that."""
        if (duration := spec.get("unique_for")) and self.holder_of(spec) is None:
            self._reservations[key_in_queue(spec)] = _Reservation(job_id, duration)

    def apply_replacement(self, given: JobSpec) -> JobSpec:
        """Returns the spec that a pending job gets from `replace`, which may change a reservation but can't end it."""
        if (holder := self.holder_of(given)) is None:
            return given
        spec = given.copy()
        spec.pop("consumer", None)
        spec["unique_for"] = given.get("unique_for") or self._reservations[key_in_queue(spec)].duration
        self._reservations[key_in_queue(spec)] = _Reservation(holder.job_id, spec["unique_for"])
        return spec

    def check_retry(self, job: Job) -> None:
        holder = self.holder_of(job.spec)
        if holder is not None and holder.job_id != job.job_id:
            message = f"job {holder.job_id} has reserved the same unique key: retry that job, or delete it"
            raise ConflictError(message, reason="UNIQUE_KEY_TAKEN")

    def renew(self, job: Job) -> None:
        """Must be called just before a finished job is reopened. An expired reservation starts again from its spec."""
        if self.holder_of(job.spec) is None:
            self._reservations.pop(key_in_queue(job.spec), None)
            self.reserve(job.spec, job.job_id)


def key_in_queue(spec: JobSpec) -> tuple[str, str | None]:
    return spec["queue"], exclusive_key(spec)


def exclusive_key(spec: JobSpec) -> str | None:
    """Returns the key that a job competes for. With the policy `allow`, it competes for none."""
    return None if spec.get("on_duplicate") == "allow" else spec.get("unique_key")
