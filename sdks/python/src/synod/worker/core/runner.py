"""Takes each attempt from its assignment to its report."""

import logging
import math
import time
from collections import deque
from collections.abc import Callable, Collection, Generator, Sequence

from synod._journal.entries import ValueProblem
from synod.worker.core import outcome
from synod.worker.core.attempt import Attempt, StopCause, fill_in_array_task
from synod.worker.core.events import Events
from synod.worker.core.messages import Needs
from synod.worker.core.open_tries import fail_open_tries
from synod.worker.core.output.attempt_log import AttemptLog, RecentLogs
from synod.worker.core.pool import Pool
from synod.worker.core.safeguard import SupervisorSafeguard
from synod.worker.core.session.journal_outbox import OnAnswer
from synod.worker.core.session.lease import Lease
from synod.worker.core.session.outbox import Outbox
from synod.worker.core.task_starts import is_start, start_write
from synod.worker.core.values.transfers import Transfers
from synod.worker.core.values.value import Value
from synod.worker.generated import wire

_logger = logging.getLogger("synod.worker")

_MAX_PREFETCH_WAIT_SECONDS = 0.5
_MAX_HANDOVERS = 3

_Life = Generator[None, wire.AttemptEnd | None, None]


class Runner:
    def __init__(
        self,
        pool: Pool,
        lease: Lease,
        outbox: Outbox,
        events: Events,
        transfers: Transfers,
        capacity: int,
        safeguards: Collection[SupervisorSafeguard],
    ) -> None:
        self.needs = Needs()
        self.capacity = capacity
        self._pool = pool
        self._lease = lease
        self._outbox = outbox
        self._events = events
        self._transfers = transfers
        self._safeguards = safeguards
        self._lives: dict[Attempt, _Life] = {}
        """The attempts that have not been reported, each with its paused call of `_run`."""
        self._held_back: list[Attempt] = []
        """The attempts whose ends a safeguard has not decided yet."""
        self._storing: set[Attempt] = set()
        """The attempts that have left their children, and whose results are being uploaded."""
        self._waiting: deque[Attempt] = deque()
        """Attempts that were prefetched, or that wait for a new child or for the session's first heartbeat."""
        self._recent_logs = RecentLogs()
        self._cluster_id = ""
        self._highest_token = 0

    def _run(self, attempt: Attempt) -> _Life:
        """Takes an attempt from its assignment to its report, and pauses at each `yield` until `_resume`.

        It is a generator, because an asyncio task for each attempt would add a quarter to the supervisor's CPU time.
        """
        for _ in range(_MAX_HANDOVERS):
            # `dispatch` hands the attempt to a child with room. The end is None if that child dies before it starts.
            self._waiting.append(attempt)
            end = yield
            # A task must not wait for a slot once its start is recorded.
            if end is not None or attempt.has_unused_start:
                break
        if end is None:
            end = outcome.lost("the process ended before the handler started")

        # The child may have read further ahead than its handler has come.
        self._transfers.cancel(attempt)
        for safeguard in self._safeguards:
            while (decided := safeguard.attempt_ended(attempt, end)) is None:
                # The next `sweep` asks again.
                self._held_back.append(attempt)
                yield
            end = decided

        if attempt.open_tries and (writes := fail_open_tries(attempt, end)):
            self._record_tries(attempt, writes, end)
            end = yield
            assert end is not None, "the last answer resumes its attempt with an end"

        if end.error_type == outcome.CRASH and attempt.assignment.spec.handler.handler in self.needs.journaled_handlers:
            end = outcome.lost(end.message)

        if attempt.large_value is not None and outcome.names_large_value(end):
            self._store(attempt, attempt.large_value, end)
            end = yield
            assert end is not None, "an upload resumes its attempt with an end"

        del self._lives[attempt]
        report = attempt.report(end)
        if end.outcome == wire.ATTEMPT_STATE_LOST and (attempt.started_at_ms is None or attempt.has_unused_start):
            report.end.error_type = "notStarted"
        if attempt.stop_cause == "outdated":
            end = outcome.of_stop("outdated")
        elif attempt.has_cleaned_up and end.outcome == wire.ATTEMPT_STATE_SUCCEEDED:
            # Listeners must not take a cancelled job for a successful one.
            end = outcome.of_stop("cancelled")
        if end.outcome != wire.ATTEMPT_STATE_SUCCEEDED:
            _log_end(attempt, end)
        self._events.attempt_ended(attempt, end)
        if attempt.log:
            self._close_log(attempt, attempt.log, report)
        if attempt.stop_cause != "outdated":
            self._outbox.add(report)

    def _record_tries(self, attempt: Attempt, writes: Sequence[wire.JournalWrite], end: wire.AttemptEnd) -> None:
        """Suspends the job if the journal accepts all writes. A try that it has not counted could repeat for ever."""
        due_first = min(writes, key=lambda write: write.step.retry_in_ms)
        suspension = wire.AttemptEnd(outcome=wire.ATTEMPT_STATE_FAILED, suspended_on=due_first.name)
        accepted: list[bool] = []

        def answered(answer: wire.JournalAnswer) -> None:
            accepted.append(answer.outcome == wire.JOURNAL_OUTCOME_ACCEPTED)
            if len(accepted) == len(writes):
                self._resume(attempt, suspension if all(accepted) else end)
                self._outbox.flush()

        for write in writes:
            _logger.warning("A try of step %r failed in %s: %s", write.name, attempt, write.step.error.message)
            self.write_journal(attempt, write, answered)

    def _store(self, attempt: Attempt, value: Value, end: wire.AttemptEnd) -> None:
        is_child_job = attempt.assignment.HasField("part")

        def uploaded(stored: Value | ValueProblem) -> None:
            self._storing.remove(attempt)
            self._resume(attempt, outcome.of_upload(end, stored, attempt.stop_cause, is_child_job=is_child_job))
            self._outbox.flush()

        self._storing.add(attempt)
        self._transfers.upload(attempt, value, uploaded, keeps_trying=True)

    def ended(self, attempt: Attempt, end: wire.AttemptEnd | None) -> None:
        """A child has released the attempt. The end is None if the child has died before it started the handler."""
        if end is None:
            self._resume(attempt)
            self._waiting = deque(sorted(self._waiting, key=lambda it: it.assignment.fencing_token))
            self.dispatch()
            return
        # If this records the start of a Celery task, the report leaves with that write.
        self.dispatch()
        self._resume(attempt, end)
        # Each batch of reports costs the cluster a log entry, so reports gather while there is enough work in stock.
        if len(self._waiting) <= self.capacity:
            self._outbox.flush()

    def keys_taken(self, keys: Collection[str]) -> None:
        for attempt in self.attempts():
            if attempt.assignment.spec.unique_key in keys:
                attempt.assignment.key_is_free = False
        # The revocation then cancels the job, like any other that waits.
        self._end_waiting(
            lambda attempt: attempt.assignment.recallable and attempt.assignment.spec.unique_key in keys,
            outcome.lost("its task was revoked"),
        )
        self._outbox.flush()

    def attempts(self) -> Collection[Attempt]:
        return self._lives.keys()

    def held(self) -> list[wire.AttemptRef]:
        """The attempts that have not ended, or whose reports are not acknowledged."""
        reports = self._outbox.unacknowledged()
        reports.update({attempt.assignment.fencing_token: attempt.report() for attempt in self.attempts()})
        return [
            wire.AttemptRef(job_id=report.job_id, attempt=report.attempt, fencing_token=token)
            for token, report in sorted(reports.items())
        ]

    def shortest_lease_seconds(self) -> float:
        """An attempt without a lease counts as 0, because the cluster may still declare it lost at any time."""
        leases = (attempt.lease_seconds for attempt in self.attempts())
        return min((0 if seconds == math.inf else seconds for seconds in leases), default=math.inf)

    def log_of(self, job_id: str, number: int) -> AttemptLog | None:
        for attempt in self.attempts():
            if attempt.assignment.job_id == job_id and attempt.assignment.attempt == number:
                return attempt.open_log()
        return self._recent_logs.find(job_id, number)

    def output_to_copy(self) -> list[wire.AttemptRef]:
        """The running attempts whose output the cluster should copy: long ones, and those whose buffers fill up."""
        now = time.monotonic()
        assignments = (
            attempt.assignment
            for attempt in self.attempts()
            if attempt.log and attempt.log.size_bytes and (now >= attempt.long_at or attempt.log.is_filling_up)
        )
        return [
            wire.AttemptRef(job_id=it.job_id, attempt=it.attempt, fencing_token=it.fencing_token) for it in assignments
        ]

    def welcomed(self, welcome: wire.Welcome, spared: Collection[wire.AttemptRef]) -> None:
        unfinished = {attempt.assignment.fencing_token for attempt in self.attempts()}
        reports = self._outbox.unacknowledged()
        for ref in welcome.outdated:
            report = reports.get(ref.fencing_token)
            if report and ref.fencing_token not in unfinished and report.end.outcome != wire.ATTEMPT_STATE_LOST:
                _logger.warning(
                    "Attempt %d of job %s was lost, unless its report had arrived before the session broke.",
                    ref.attempt,
                    ref.job_id,
                )
        self.stop([ref for ref in welcome.outdated if ref not in spared], "outdated", grace=False)
        self._lease.welcomed()
        self._outbox.joins_reports = self.needs.start_prefix is not None
        for child in self._pool.children:
            child.welcomed()
        if welcome.cluster_id != self._cluster_id:
            # The fencing tokens of a newly founded cluster start over.
            self._cluster_id = welcome.cluster_id
            self._highest_token = 0

    def set_session_current(self, is_current: bool) -> None:
        """No step starts without a current session, because its job may have been cancelled meanwhile."""
        self._lease.is_session_current = is_current
        if not is_current:
            # The next session doesn't name the keys that are taken meanwhile.
            for attempt in self.attempts():
                attempt.assignment.key_is_free = False
        for child in self._pool.children:
            child.update_contact()

    def assign(self, assignments: Sequence[wire.Assignment]) -> bool:
        """Returns False if an assignment may be outdated. The worker must then accept no more in this session."""
        now = time.monotonic()
        longest_gap = self._lease.longest_gap(now)
        for index, assignment in enumerate(assignments):
            if index > 0 and not assignment.HasField("spec"):
                fill_in_array_task(assignment, assignments[index - 1])
            if assignment.fencing_token <= self._highest_token:
                continue
            attempt = Attempt(assignment, now, self._lease.hello_at)
            if longest_gap >= attempt.lease_seconds:
                return False
            self._highest_token = assignment.fencing_token
            self._lives[attempt] = self._run(attempt)
            self._resume(attempt)
        self.dispatch()
        return True

    def dispatch(self) -> None:
        """Hands waiting attempts to children, in the order of their assignment."""
        index = 0
        while index < len(self._waiting):
            attempt = self._waiting[index]
            if time.monotonic() >= attempt.lease_end(self._lease.renewed_at):
                return
            if child := self._pool.least_loaded(attempt):
                if attempt.assignment.key_is_free:
                    # After a long silence, the assignment may be outdated although its session seems open.
                    longest_gap = self._lease.longest_gap(time.monotonic())
                    attempt.assignment.key_is_free = longest_gap < attempt.nominal_lease_seconds
                del self._waiting[index]
                child.run(attempt, start_write(attempt, self.needs) if self._lease.is_session_current else None)
            elif self._pool.has_room:
                # The room is in processes whose event loops are blocked. A later attempt may need only a thread.
                index += 1
            else:
                return

    def stop(self, refs: Sequence[wire.AttemptRef], cause: StopCause, *, grace: bool = True) -> None:
        tokens = {ref.fencing_token for ref in refs}
        # Only an attempt that is given back leaves nothing in its job's record.
        self._end_waiting(
            lambda attempt: attempt.assignment.fencing_token in tokens and attempt.assignment.recallable,
            outcome.lost("it was asked to stop"),
        )
        self._end_waiting(lambda attempt: attempt.assignment.fencing_token in tokens, outcome.of_stop(cause))
        for child in self._pool.children:
            for key, attempt in child.attempts.items():
                if attempt.assignment.fencing_token in tokens:
                    child.stop(key, cause, grace=grace)
        for attempt in self._storing:
            if attempt.assignment.fencing_token in tokens:
                self._stop_storing(attempt, cause, grace=grace)

    def write_journal(self, attempt: Attempt, write: wire.JournalWrite, on_answer: OnAnswer) -> None:
        assignment = attempt.assignment
        ref = attempt.ref()
        write.attempt.CopyFrom(ref)
        attempt.open_tries.pop(write.name, None)
        if attempt.cleans_up_after_timeout() and write.HasField("step") and not write.step.HasField("error"):
            # With a result that came too late, the clean-up might find no step to raise from, and so undo nothing.
            on_answer(wire.JournalAnswer(outcome=wire.JOURNAL_OUTCOME_STALE))
            return

        if is_start(write, self.needs):
            # Any write also tells the cluster that its attempt has started.
            attempt.has_unused_start = attempt.start_reported = True

        def answered(answer: wire.JournalAnswer) -> None:
            if answer.outcome == wire.JOURNAL_OUTCOME_STALE:
                self.stop([ref], "outdated")
            elif answer.outcome == wire.JOURNAL_OUTCOME_ACCEPTED and answer.tries_left:
                assignment.failed_attempts = answer.failed_attempts
                assignment.tries_left = answer.tries_left
            on_answer(answer)

        self._outbox.journal.add(write, answered)

    def recall(self) -> None:
        """Gives back the prefetched attempts that wait, and reports the other starts. A caller is waiting for both."""
        self._give_back_prefetched("the cluster recalled it")
        self._report_starts()

    def give_back_waiting(self, reason: str) -> None:
        self._end_waiting(lambda _: True, outcome.lost(reason))

    def give_back_unless_for(self, handlers: Collection[str]) -> None:
        self._end_waiting(
            lambda attempt: attempt.assignment.spec.handler.handler not in handlers,
            outcome.lost("the worker no longer has its handler"),
        )

    def renew_lease(self, sent_at: float) -> None:
        now = time.monotonic()
        # A lease that has lapsed must not come back to life.
        self._enforce_limits(now)
        self._lease.renew(sent_at, now)
        for child in self._pool.children:
            child.update_deadline()
            child.update_contact()
        self.dispatch()

    def sweep(self) -> None:
        """Called periodically. An attempt that starts and ends between two calls needs only one report."""
        now = time.monotonic()
        self._enforce_limits(now)
        held_back, self._held_back = self._held_back, []
        for attempt in held_back:
            self._resume(attempt)
        # A blocked event loop may be running again.
        self.dispatch()
        self._report_starts()

    def _report_starts(self) -> None:
        for attempt in self.attempts():
            if attempt.started_at_ms is not None and not attempt.start_reported:
                attempt.start_reported = True
                self._outbox.add(attempt.report())
        self._outbox.flush()

    def _enforce_limits(self, now: float) -> None:
        for child in self._pool.children:
            child.enforce_limits(now)
        for attempt in self._storing:
            if now >= attempt.lease_end(self._lease.renewed_at):
                self._stop_storing(attempt, "lease_lapsed", grace=False)
        self._transfers.enforce_stops(now)
        self._end_waiting(
            lambda attempt: now >= attempt.lease_end(max(self._lease.renewed_at, attempt.hello_at)),
            outcome.of_stop("lease_lapsed"),
        )
        oldest = next((attempt for attempt in self._waiting if attempt.assignment.prefetched), None)
        if oldest is not None and now - oldest.received_at >= _MAX_PREFETCH_WAIT_SECONDS:
            # Keeping the later ones would let them overtake the oldest.
            self._give_back_prefetched("the worker was busy")

    def _give_back_prefetched(self, reason: str) -> None:
        self._end_waiting(lambda attempt: attempt.assignment.prefetched, outcome.lost(reason))

    def _stop_storing(self, attempt: Attempt, cause: StopCause, *, grace: bool) -> None:
        if attempt.stop_cause is None:
            attempt.begin_stop(cause)
        if not grace:
            self._transfers.cancel(attempt)

    def _end_waiting(self, is_selected: Callable[[Attempt], bool], end: wire.AttemptEnd) -> None:
        for attempt in list(filter(is_selected, self._waiting)):
            self._waiting.remove(attempt)
            self._resume(attempt, end)

    def _resume(self, attempt: Attempt, end: wire.AttemptEnd | None = None) -> None:
        try:
            self._lives[attempt].send(end)
        except StopIteration:
            return

    def _close_log(self, attempt: Attempt, log: AttemptLog, report: wire.AttemptReport) -> None:
        log.close()
        report.end.stdout_tail = log.stdout.tail()
        report.end.stderr_tail = log.stderr.tail()
        if log.stdout.progress_value is not None and not report.end.progress_value:
            report.end.progress_value = log.stdout.progress_value
        self._recent_logs.add(report.job_id, report.attempt, attempt.assignment.spec.queue, log)


def _log_end(attempt: Attempt, end: wire.AttemptEnd) -> None:
    number, job_id = attempt.assignment.attempt, attempt.assignment.job_id
    if end.outcome == wire.ATTEMPT_STATE_LOST and attempt.started_at_ms is None:
        # Giving back a prefetched attempt is routine, and costs its job nothing.
        level = logging.DEBUG if attempt.assignment.prefetched else logging.WARNING
        _logger.log(level, "Attempt %d of job %s was lost: %s. It had not started.", number, job_id, end.message)
    elif end.outcome == wire.ATTEMPT_STATE_LOST:
        _logger.warning("Attempt %d of job %s was lost: %s", number, job_id, end.message)
    elif end.suspended_on:
        _logger.debug("Attempt %d of job %s is suspended until %r is over.", number, job_id, end.suspended_on)
    elif end.HasField("snooze_ms"):
        _logger.debug("Attempt %d of job %s asked to snooze for %d ms.", number, job_id, end.snooze_ms)
    elif end.message:
        _logger.warning("Attempt %d of job %s ended: %s", number, job_id, end.message)
