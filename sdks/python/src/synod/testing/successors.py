"""Makes the jobs of a test client wait for a called job that outlives its caller, if they undo or replace its work."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

from synod.handlers import Handler
from synod.models import CancelResult, Job, JobSpec, JobState, JournalError
from synod.testing import steps
from synod.testing.clean_ups import InMemoryCleanUps, is_cleaning_up
from synod.testing.reserved_keys import exclusive_key


@dataclass
class _Orphan:
    """A called job that is still stopping or cleaning up after its caller has finished."""

    lineage: list[Job]
    """The job, followed by its callers and parents."""
    is_awaited: bool = True


class InMemorySuccessors(InMemoryCleanUps):
    """A Python worker reports an attempt only when its handler has ended, so no other handler needs to be awaited."""

    def __init__(self, handlers: Mapping[str, Handler[Any, Any]], *, interrupt_steps: bool = False) -> None:
        super().__init__(handlers, interrupt_steps=interrupt_steps)
        self._orphans: dict[str, _Orphan] = {}

    def cancel(self, job_id: str, reason: str, *, force: bool = False) -> CancelResult:
        with self._lock:
            orphans = self._orphans.values() if force else ()
            forced = [it for it in orphans if it.is_awaited and any(job.job_id == job_id for job in it.lineage)]
            result = super().cancel(job_id, reason, force=force)
            for orphan in forced:
                orphan.is_awaited = False
            if not forced:
                return result
            self._wake_successors()
            return replace(result, ended_waits=result.already_final or None)

    def _needs_attention(self, job: Job) -> bool:
        return bool(job.overtaken_by) or super()._needs_attention(job)

    def _add(self, spec: JobSpec) -> str:
        job_id = super()._add(spec)
        self._hold(job_id)
        return job_id

    def _update(self, job_id: str, **changes: Any) -> None:
        super()._update(job_id, **changes)
        if changes.get("state") == "ready":
            self._hold(job_id)

    def _begin_clean_up(self, job_id: str, reason: str, failure: JournalError | None = None) -> None:
        super()._begin_clean_up(job_id, reason, failure)
        if self._jobs[job_id].wait_reason == "stoppedHandler":
            self._update(job_id, state="ready", wait_reason=None)

    def _record_end(self, job_id: str, state: JobState) -> None:
        entries = self._records[job_id].entries.values() if job_id in self._records else ()
        is_awaited = job_id not in self._orphans or self._orphans[job_id].is_awaited
        for child in (child for entry in entries for child in entry.children if child.state == "unknown"):
            called = self._jobs.get(child.job_id)
            if called is not None and called.finished_at is None and self._has_started(called):
                self._orphans.setdefault(called.job_id, _Orphan([called, *self._lineage_of(job_id)], is_awaited))
        was_orphan = self._orphans.pop(job_id, None) is not None
        super()._record_end(job_id, state)
        if was_orphan:
            self._wake_successors()

    def _hold(self, job_id: str) -> None:
        """Makes a ready job wait if it has to. A clean-up stays ready while it waits."""
        job = self._jobs[job_id]
        if is_cleaning_up(job):
            return
        if self._awaited_orphans(job):
            self._update(job_id, state="waiting", wait_reason="stoppedHandler")
            return
        for orphan_id, orphan in self._orphans.items():
            if self._is_successor(job, orphan.lineage) and not self._jobs[orphan_id].overtaken_by:
                self._update(orphan_id, overtaken_by=job_id)

    def _wake_successors(self) -> None:
        for job in list(self._jobs.values()):
            if job.wait_reason == "stoppedHandler":
                self._update(job.job_id, state="ready", wait_reason=None)

    def _awaited_orphans(self, job: Job) -> list[str]:
        """Returns the ids of the jobs that must finish before this job gets an attempt."""
        return [key for key, it in self._orphans.items() if it.is_awaited and self._is_successor(job, it.lineage)]

    def _lineage_of(self, job_id: str | None) -> list[Job]:
        if job_id in self._orphans:
            return self._orphans[job_id].lineage
        if (job := self._jobs.get(job_id or "")) is None:
            return []
        return [job, *self._lineage_of(job.called_by.job_id if job.called_by else job.parent)]

    def _is_successor(self, job: Job, lineage: list[Job]) -> bool:
        ids = [it.job_id for it in lineage]
        if job.job_id in ids:
            index = ids.index(job.job_id)
            return index > 0 and (is_cleaning_up(job) or self._undoes_failed_call(job, ids[index - 1]))
        if is_cleaning_up(job):
            return False
        if job.parent is not None:
            return not self._steps_undone_by(job).isdisjoint(ids)
        key, outermost = exclusive_key(job.spec), lineage[-1].spec
        return bool(key) and exclusive_key(outermost) == key and outermost["queue"] == job.spec["queue"]

    def _undoes_failed_call(self, job: Job, called_id: str) -> bool:
        if not job.spec.get("clean_up_timeout"):
            return False
        failed = (entry for entry in self._records[job.job_id].entries.values() if entry.state == "failed")
        return any(it.job_id == called_id and it.state != "succeeded" for entry in failed for it in entry.children)

    def _steps_undone_by(self, job: Job) -> set[str]:
        """Returns the ids of the earlier steps if the job is a step with `always`, or a task of such a step."""
        if job.parent is None or job.part is None:
            return set()
        children = self._children[job.parent]
        if not children.steps:
            return self._steps_undone_by(self._jobs[job.parent])
        if not children.steps[job.part].get("always"):
            return set()
        return {f"{job.parent}.{name}" for name in steps.steps_before(job.part, children.needs)}
