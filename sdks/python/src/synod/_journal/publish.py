"""`publish`, which makes a handler's state readable."""

import logging
from concurrent.futures import Future
from functools import partial
from typing import Any

from synod._journal import limits
from synod._journal.entries import Answer
from synod._journal.journal import Journal
from synod.context import Context
from synod.serialization import Difference, JsonCodec, warn_of

_CODEC: JsonCodec[object] = JsonCodec(Any)


def publish(value: object, journal: Journal) -> None:
    if journal.store.is_in_fork:
        raise journal.fail("a forked process can't publish: pass the value to the handler's own process")

    def report(differences: list[Difference]) -> None:
        # Readers expect plain JSON, so only a change of content is worth a warning.
        changes = [difference for difference in differences if difference.kind != "class"]
        warn_of(changes, "publish", "publish(): value", hide_keys=journal.store.is_secret)

    try:
        data = _CODEC.encode(value, report) or b"null"
    except ValueError as error:
        detail = "" if journal.store.is_secret else f" ({error})"
        raise ValueError(f"the value of publish() can't be stored{detail}: publish what JSON can hold") from None
    if len(data) > limits.MAX_PUBLISHED_BYTES:
        raise ValueError(
            f"the value of publish() takes {len(data)} bytes, more than {limits.MAX_PUBLISHED_BYTES}: publish a summary"
        )
    journal.publish(data.decode(), partial(_report_refusal, journal.context, journal))


def _report_refusal(context: Context, journal: Journal, write: Future[Answer]) -> None:
    answer = write.result()
    if answer.outcome in ("refused", "no_room"):
        message = f"publish() was refused: {answer.message}"
        journal.fail(message)
        if context._has_handler_ended:
            # Nothing waits for this answer, so the attempt's end may have been reported already.
            logging.getLogger("synod.worker").error("Job %s: %s", context.job_id, message)
