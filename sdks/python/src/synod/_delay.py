"""Submits the job of a task or a group through the default client."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from synod._default_client import default_client, worker_connection
from synod.errors import PermissionDeniedError

if TYPE_CHECKING:
    from synod.client import JobId, Workflow
    from synod.handlers import HandlerJob

submit_after_commit: Callable[[HandlerJob[Any] | Workflow, str | None], None]
"""Like `submit_now`, but waits for the open database transaction to commit. `synod._assembly` sets it."""


def submit_now(job: HandlerJob[Any] | Workflow, idempotency_key: str | None) -> JobId[Any]:
    try:
        return default_client().submit(job, idempotency_key=idempotency_key)
    except PermissionDeniedError as error:
        if worker_connection:
            advice = "set the worker's SYNOD_SUBMIT_TOKEN to a token with the role submitter"
            error.args = (f"{error} (to submit jobs from a task, {advice})",)
        raise
