"""The supervisor's part in recording the start of a Celery task. ADR 0094 gives the reasons."""

from synod.worker.core.attempt import Attempt
from synod.worker.core.messages import Needs
from synod.worker.generated import wire


def start_write(attempt: Attempt, needs: Needs) -> wire.JournalWrite | None:
    """Returns the write that records the task's start, or None if its process has to do something before that.

    The process may have to look for a revocation, replay a journal, download the message, or give the task an id.
    """
    assignment = attempt.assignment
    spec = assignment.spec
    if not assignment.key_is_free or spec.handler.handler not in needs.direct_start_handlers:
        return None
    if assignment.journal or spec.handler.HasField("payload_ref") or needs.message_label not in spec.labels:
        return None
    return wire.JournalWrite(name=f"{needs.start_prefix}1", step=wire.StepOutcome(value=str(assignment.attempt)))


def is_start(write: wire.JournalWrite, needs: Needs) -> bool:
    return needs.start_prefix is not None and write.name.startswith(needs.start_prefix)
