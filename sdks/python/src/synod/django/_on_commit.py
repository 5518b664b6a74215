"""Submits a job when the database has committed what the job is about."""

from __future__ import annotations

import logging
import os
from functools import partial
from typing import TYPE_CHECKING, Any

from django.core.exceptions import SynchronousOnlyOperation
from django.db import DEFAULT_DB_ALIAS, connections, transaction

from synod._default_client import default_client
from synod._delay import submit_now
from synod._invocation.options import snapshot
from synod.errors import ConflictError, InvalidArgumentError, SynodError
from synod.hooks.bridge import is_loop_running
from synod.serialization import InvalidPayload

if TYPE_CHECKING:
    from synod.client import Workflow
    from synod.handlers import HandlerJob
    from synod.models import JobSpec

_STORE_PROBE = b"0"
"""Uploading this shows whether the cluster has a value store, at less cost than the payload, and with any role."""


def submit_on_commit(
    job: HandlerJob[Any] | Workflow | JobSpec,
    *,
    idempotency_key: str | None = None,
    using: str | None = None,
    robust: bool = False,
) -> None:
    """Submits a job when the open transactions have committed, or at once if there is none.

    Nothing is submitted if one of them is rolled back. The job is checked and copied now, while an error can still
    roll the transaction back.

    Args:
        using: Wait only for the transaction of this database.
        robust: Only log a failed submission. By default, the commit raises the error too, and Django then skips the
            transaction's later callbacks.
    """
    # Notebooks have a running loop, and set this variable for the ORM.
    if is_loop_running() and not os.environ.get("DJANGO_ALLOW_ASYNC_UNSAFE"):
        raise SynchronousOnlyOperation(
            "Async code can't see Django's transactions: use `await task.adelay(...)`, or sync_to_async."
        )
    job = snapshot(job)
    _check(job, robust=robust)
    pending = {using} if using else databases_in_transaction() or _database_outside_autocommit()
    if not pending:
        _submit(job, idempotency_key, robust=robust)
        return

    def committed(alias: str) -> None:
        pending.discard(alias)
        if not pending:
            _submit(job, idempotency_key, robust=robust)

    for alias in list(pending):
        transaction.on_commit(partial(committed, alias), using=alias)


def databases_in_transaction() -> set[str]:
    """The databases with an open `atomic` block in this thread, other than those that `TestCase` puts around a test."""
    return {
        connection.alias
        for connection in connections.all(initialized_only=True)
        if any(not getattr(block, "_from_testcase", False) for block in getattr(connection, "atomic_blocks", ()))
    }


def _database_outside_autocommit() -> set[str]:
    """The default database if it is outside autocommit mode. In a project without one, the first database that is.

    Django's `on_commit` then lets a `TestCase` capture the job, or refuses a transaction that is managed by hand.
    """
    has_default = connections.settings[DEFAULT_DB_ALIAS]["ENGINE"] != "django.db.backends.dummy"
    for connection in connections.all(initialized_only=True):
        is_candidate = connection.alias == DEFAULT_DB_ALIAS or not has_default
        if is_candidate and connection.connection is not None and not connection.get_autocommit():
            return {connection.alias}
    return set()


def _check(job: Any, *, robust: bool) -> None:
    """Raises the errors of a submission that can be known before it is made. Only a large payload needs the cluster."""
    from synod.client._encode import encode
    from synod.client._large_payloads import PayloadRefs

    refs = PayloadRefs()
    try:
        refs.dump(encode("JobSpec", job))
    except InvalidArgumentError as error:
        if error.reason == "PAYLOAD_TOO_LARGE":
            raise InvalidPayload(str(error)) from None
        raise
    # This raises if the settings are wrong.
    client = default_client()
    if refs.hashes:
        try:
            client.upload_value(_STORE_PROBE)
        except ConflictError as error:
            raise InvalidPayload(f"the payload is so large that it needs the value store: {error}") from None
        except SynodError:
            # The submission tries again, and logs its failure.
            if not robust:
                raise


def _submit(job: Any, idempotency_key: str | None, *, robust: bool) -> None:
    try:
        submit_now(job, idempotency_key)
    except SynodError as error:
        outcome = "may not have been submitted" if error.idempotency_key else "was not submitted"
        name = (getattr(job, "spec", job).get("handler") or {}).get("handler", "a job")
        # A logger that exists before Django applies LOGGING would be turned off by `disable_existing_loggers`.
        logger = logging.getLogger("synod.django")
        logger.error("The transaction has committed, but %s %s: %s", name, outcome, error, exc_info=robust)
        if not robust:
            raise
