"""Keeps reports until a coordinator acknowledges them."""

import asyncio

from synod.worker.core.session.journal_outbox import JournalOutbox
from synod.worker.generated import wire

_MAX_BATCH_REPORTS = 2_000
_MAX_BATCH_BYTES = 2 * 1024 * 1024
_MAX_BATCHES_IN_FLIGHT = 16


class Outbox:
    """Holds one unsent report for each fencing token, because the report of an end repeats the start."""

    def __init__(self) -> None:
        self.due = asyncio.Event()
        """Set when the session should look for something to send."""
        self.journal = JournalOutbox(self.due)
        self.joins_reports = False
        """Whether reports travel in the message of journal writes, so that both share a log entry."""
        self._waiting: dict[int, wire.AttemptReport] = {}
        self._in_flight: dict[int, list[wire.AttemptReport]] = {}
        self._sequence = 0

    @property
    def is_empty(self) -> bool:
        return not self._waiting and not self._in_flight

    @property
    def oldest_in_flight(self) -> int | None:
        """The lowest sequence number that awaits its acknowledgement."""
        return next(iter(self._in_flight), None)

    def add(self, report: wire.AttemptReport) -> None:
        self._waiting[report.fencing_token] = report

    def flush(self) -> None:
        if self._waiting:
            self.due.set()

    def next_batch(self) -> wire.Reports | None:
        if not self._waiting or len(self._in_flight) >= _MAX_BATCHES_IN_FLIGHT:
            return None
        return self._take_batch(list(self._waiting))

    def next_writes(self) -> wire.JournalWrites | None:
        """Joined reports ignore the limit on batches, because no start may overtake the end that has freed its slot."""
        writes = self.journal.next_batch()
        if writes and self.joins_reports and self._waiting and not self.journal.has_unsent:
            # The coordinator delays a whole batch if it ends an attempt whose write is not applied yet.
            writing = self.journal.tokens_in_flight()
            tokens = [token for token, it in self._waiting.items() if token not in writing or not it.HasField("end")]
            if tokens:
                writes.reports.CopyFrom(self._take_batch(tokens))
        return writes

    def _take_batch(self, tokens: list[int]) -> wire.Reports:
        reports = []
        size_bytes = 0
        for token in tokens[:_MAX_BATCH_REPORTS]:
            reports.append(self._waiting.pop(token))
            size_bytes += reports[-1].ByteSize()
            if size_bytes >= _MAX_BATCH_BYTES:
                break
        return self._register(reports)

    def barrier(self) -> wire.Reports:
        """Returns an empty batch. Its acknowledgement shows that the coordinator has handled all earlier messages."""
        return self._register([])

    def acknowledge(self, sequence: int) -> None:
        if len(self._in_flight) >= _MAX_BATCHES_IN_FLIGHT:
            self.flush()
        self._in_flight.pop(sequence, None)

    def requeue(self) -> None:
        """Queues the unacknowledged reports and journal writes again, for the next session."""
        self.journal.requeue()
        self._waiting = self.unacknowledged()
        self._in_flight.clear()

    def unacknowledged(self) -> dict[int, wire.AttemptReport]:
        sent = {report.fencing_token: report for batch in self._in_flight.values() for report in batch}
        return sent | self._waiting

    def _register(self, reports: list[wire.AttemptReport]) -> wire.Reports:
        self._sequence += 1
        self._in_flight[self._sequence] = reports
        return wire.Reports(sequence=self._sequence, reports=reports)
