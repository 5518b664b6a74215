"""Ends the waits of a test client's suspended jobs: by skipping time, or by a signal."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime, timedelta

from synod._journal import limits
from synod.client._encode import encode, json_text
from synod.errors import ConflictError, InvalidArgumentError, WaitTimeoutError
from synod.models import (
    Job,
    JournalEntry,
    Signal,
    SignalOptions,
    SignalResult,
)
from synod.testing.clean_ups import is_cleaning_up
from synod.testing.jobs import needs_cluster
from synod.testing.journal_record import JournalRecord, is_start, now, winners_of
from synod.testing.journals import is_handler_job
from synod.testing.selects import settle_selects
from synod.testing.successors import InMemorySuccessors

TIMERS = ("sleep", "stepBackOff")
"""The reasons of the waits that only time ends."""
_WAITS_FOR_SENDER = ("signal", "message", "select")


class InMemoryWaits(InMemorySuccessors):
    def to_finish(self, job_id: str, *, until_signal: bool = False) -> Iterator[str]:
        """Yields the id of the job that gets the next attempt, until the job `job_id` has finished.

        When only selects and waits for signals or messages are left, the iteration ends if `until_signal` is true.
        Otherwise the wait with the earliest deadline times out.
        """
        while True:
            with self._lock:
                ready = next((job for job in self._needed_by(job_id) if self._can_start(job)), None)
                if ready is None and not self._skip_time(job_id, until_signal=until_signal):
                    return
                if ready is not None and self._expire_if_late(ready.job_id):
                    continue
            if ready is not None:
                yield ready.job_id

    def signal(self, target: str, data: object, options: SignalOptions) -> SignalResult:
        encode("SignalOptions", options)
        job_id, _, name = str(target).rpartition(".")
        signal = Signal(
            rejected=bool(options.get("reject")),
            data="" if data is None else json_text(data, "data", f"the signal for step {name!r}"),
            reason=options.get("reason") or "",
            sender=options.get("sender") or "",
            at=now(),
        )
        if not job_id:
            raise InvalidArgumentError(f"name the signal too, as in {target}.approve")
        if problem := limits.name_problem(name, "signal"):
            raise InvalidArgumentError(problem)
        if len(signal.data.encode()) > limits.MAX_VALUE_BYTES:
            raise InvalidArgumentError.for_field("data", f"has more than {limits.MAX_VALUE_BYTES} bytes")
        with self._lock:
            if not is_handler_job(self.get(job_id)):
                raise needs_cluster("a signal for a step of a workflow")
            known_keys = self._records.setdefault(job_id, JournalRecord()).signal_keys
            key = options.get("idempotency_key") or ""
            request = (key, name, signal.rejected, signal.data)
            if request in known_keys:
                return SignalResult(outcome="repeated", name=name)
            result = self._give_signal(job_id, name, signal, has_new_key=bool(key))
            if key:
                known_keys.add(request)
            self._publish(job_id)
            return result

    def _is_drained(self, job: Job) -> bool:
        """A called job runs with its caller, which decides what its failure means."""
        if job.called_by and (caller := self._jobs.get(job.called_by.job_id)) and caller.finished_at is None:
            return False
        is_suspended = job.parent is None and job.wait_reason in (*TIMERS, *_WAITS_FOR_SENDER, "call", "stoppedHandler")
        if not is_suspended and not super()._is_drained(job):
            return False
        needed = list(self._needed_by(job.job_id))
        return any(map(self._can_start, needed)) or self._next_sleeper(needed) is not None

    def _needed_by(self, job_id: str) -> Iterator[Job]:
        """Yields the jobs that must go on for this job to finish. A caller is replaced by its unfinished children.

        The jobs that a job has started come before it, so each of them has its turn before the job goes on.
        """
        for job in self._unfinished_handler_jobs(job_id):
            if orphan_ids := self._awaited_orphans(job):
                yield from self._needed_by(orphan_ids[0])
                continue
            if job.wait_reason == "uniqueKey" and (active := self._active_sharers(job.spec)):
                yield from self._needed_by(active[0].job_id)
                continue
            record = self._records.get(job.job_id, JournalRecord())
            calls = [it for it in record.entries.values() if is_start(it) or it.name == record.waits_for]
            for child in (child for call in calls for child in call.children):
                if child.state == "unknown" and child.job_id in self._jobs:
                    yield from self._needed_by(child.job_id)
            if job.wait_reason != "call":
                yield job

    def _can_start(self, job: Job) -> bool:
        return job.job_id not in self._running and job.wait_reason not in (*TIMERS, *_WAITS_FOR_SENDER)

    def _awaited_by(self, job: Job) -> JournalEntry:
        entry = self._records[job.job_id].awaited
        assert entry is not None, "a suspended job has an entry that it waits for"
        return entry

    def _skip_time(self, job_id: str, *, until_signal: bool) -> bool:
        """Ends one wait that keeps the job from finishing. Returns False if there is none to end."""
        needed = list(self._needed_by(job_id))
        if sleeper := self._next_sleeper(needed):
            self._let_time_pass(sleeper)
            return True
        if any(job.job_id in self._running for job in needed):
            raise needs_cluster("waiting for one job in two places at once")
        if not needed or until_signal:
            return False
        if timed := self._by_due_time(needed):
            self._let_time_pass(self._by_due_time(self._race_of(timed[0]))[0])
        elif cleaning := next(filter(is_cleaning_up, [*needed, self._jobs[job_id]]), None):
            self._end_clean_up(cleaning.job_id, "timedOut")
        else:
            remedy = _remedy_for(needed[0].job_id, self._awaited_by(needed[0]))
            raise WaitTimeoutError(f"job {job_id} can't finish without {remedy} before waiting for it", job_id=job_id)
        return True

    def _next_sleeper(self, needed: Sequence[Job]) -> Job | None:
        """Returns a job whose delay can be skipped, because nothing in its race runs or times out before."""
        for job in self._by_due_time(needed):
            if job.wait_reason not in TIMERS:
                continue
            race = self._race_of(job)
            if self._by_due_time(race)[0].job_id == job.job_id and not any(it.job_id in self._running for it in race):
                return job
        return None

    def _race_of(self, job: Job) -> list[Job]:
        """A race is a job with an open `start`, and all jobs that it has called. Outside one, a job is by itself."""
        callers = [it for it in self._lineage_of(job.job_id) if it.job_id in self._records]
        owners = [it for it in callers if self._records[it.job_id].has_open_start]
        racers = self._needed_by(owners[-1].job_id) if owners else ()
        return [job, *(it for it in racers if it.job_id != job.job_id)]

    def _by_due_time(self, jobs: Sequence[Job]) -> list[Job]:
        """Returns the jobs whose waits have a deadline, the earliest first."""
        return sorted((job for job in jobs if job.waits_until), key=self._due_time)

    def _due_time(self, job: Job) -> datetime:
        assert job.waits_until is not None, "only a wait with a deadline falls due"
        return job.waits_until - self._records[job.job_id].skipped_time

    def _let_time_pass(self, job: Job) -> None:
        """Skips to the end of the job's wait, or to the end of its time for cleaning up."""
        record, entry = self._records[job.job_id], self._awaited_by(job)
        skipped = max(timedelta(0), self._due_time(job) - now())
        for racer in self._by_due_time(self._race_of(job)):
            self._records[racer.job_id].skipped_time += skipped
        if is_cleaning_up(job) and entry.until is not None:
            record.clean_up_time_left -= entry.until - entry.started_at
            if record.clean_up_time_left <= timedelta(0):
                self._end_clean_up(job.job_id, "timedOut")
                return
        self._end_wait(job)

    def _end_wait(self, job: Job) -> None:
        record, entry = self._records[job.job_id], self._awaited_by(job)
        if entry.kind == "step":
            record.entries[entry.name] = replace(entry, until=None)
            record.waits_for = None
        else:
            record.time_out(entry)
        self._publish(job.job_id)

    def _give_signal(self, job_id: str, name: str, signal: Signal, *, has_new_key: bool) -> SignalResult:
        record = self._records[job_id]
        if earlier := record.signal_of(name):
            if (earlier.rejected, earlier.data) != (signal.rejected, signal.data):
                raise ConflictError(f"{job_id}.{name} already has a different signal", reason="SIGNAL_CONFLICT")
            return SignalResult(outcome="repeated", name=name)
        entry = record.entries.get(name)
        is_awaited = entry is not None and entry.kind == "signal"
        if self._jobs[job_id].finished_at is not None or (entry and is_awaited and entry.state != "waiting"):
            raise ConflictError(f"{job_id}.{name} has ended without a signal", reason="SIGNAL_TOO_LATE")
        if entry and is_awaited:
            record.deliver(entry, signal)
            return SignalResult(outcome="delivered", name=name)
        if not has_new_key and record.used_signals.get(name) == (signal.rejected, signal.data):
            raise ConflictError(
                f"job {job_id} has used the same signal {name} before it restarted: "
                "for the new round, give it when the job waits for it, or with a new idempotency key",
                reason="SIGNAL_TOO_LATE",
            )
        record.kept_signals[name] = signal
        settle_selects(record)
        if name in winners_of(record.entries.values(), "signal"):
            return SignalResult(outcome="delivered", name=name)
        waits_for = record.waits_for if self._jobs[job_id].wait_reason == "signal" else None
        return SignalResult(outcome="kept", name=name, waits_for=waits_for)


def _remedy_for(job_id: str, wait: JournalEntry) -> str:
    """Says what a test must send to end a wait that has no timeout."""
    if wait.kind == "receive" or wait.topics:
        return f"a message: call send({job_id!r}, …)"
    target = f"{job_id}.{wait.signals[0] if wait.signals else wait.name}"
    return f"a signal: call signal({target!r})"
