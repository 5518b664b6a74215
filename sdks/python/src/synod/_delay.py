"""Submits the job of a task or a group through the default client."""

from __future__ import annotations

from importlib.util import find_spec
from typing import TYPE_CHECKING, Any

from synod._default_client import default_client, worker_connection
from synod.errors import PermissionDeniedError

if TYPE_CHECKING:
    from synod.client import JobId, Workflow
    from synod.handlers import HandlerJob


def submit_now(job: HandlerJob[Any] | Workflow, idempotency_key: str | None) -> JobId[Any]:
    try:
        return default_client().submit(job, idempotency_key=idempotency_key)
    except PermissionDeniedError as error:
        if worker_connection:
            advice = "set the worker's SYNOD_SUBMIT_TOKEN to a token with the role submitter"
            error.args = (f"{error} (to submit jobs from a task, {advice})",)
        raise


def submit_after_commit(job: HandlerJob[Any] | Workflow, idempotency_key: str | None) -> None:
    if find_spec("django") is None:
        raise ImportError("delay_on_commit waits for a transaction of Django, which is not installed: use `delay`")
    from synod.django import submit_on_commit

    submit_on_commit(job, idempotency_key=idempotency_key)
