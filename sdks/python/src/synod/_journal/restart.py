"""Leaves a handler, so that its job runs again with an empty journal."""

from collections.abc import Mapping
from typing import Any, NoReturn

from synod._journal.entries import Entry
from synod._journal.journal import Journal
from synod._value_limits import payload_size_problem

_CANCELLED_RESTART = Entry("(restart)", "step", "failed")
"""Without a cancelled entry, the cluster would take the end of the clean-up for the job's success."""


def restart(args: tuple[Any, ...], kwargs: Mapping[str, Any], journal: Journal) -> NoReturn:
    journal.check_call("restart()")
    if journal.clean_up.is_due:
        journal.record_cancellation(_CANCELLED_RESTART.name, "step")
        raise journal.throw(_CANCELLED_RESTART, journal.clean_up.begin()).error
    if journal.clean_up.has_begun:
        raise journal.clean_up.begin()
    if (name := journal.started_calls.first_open()) is not None:
        raise journal.fail(
            f"restart() would drop the open call {name!r}: first get that call's outcome with select or cancel_call"
        )
    raise journal.restart(_next_payload(args, kwargs, journal))


def _next_payload(args: tuple[Any, ...], kwargs: Mapping[str, Any], journal: Journal) -> bytes:
    handler = journal.context._definition
    if handler is None:
        raise journal.fail("restart() needs a job: submit one, in a test to synod.testing.TestClient")
    if not args and not kwargs:
        return journal.context.payload_text.encode()
    try:
        payload = handler._encode_payload(handler._payload_of(args, kwargs), secret=journal.store.is_secret)
    except (TypeError, ValueError) as error:
        detail = "" if journal.store.is_secret else f": {error}"
        raise journal.fail(f"the payload of restart() is not what {handler.name} takes{detail}") from None
    has_store = journal.context._has_value_store
    if problem := payload_size_problem(len(payload), is_secret=journal.store.is_secret, has_store=has_store):
        raise journal.fail(f"the job can't restart, because its payload {problem}")
    return payload
