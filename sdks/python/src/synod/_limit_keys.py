"""Finds the limit key for a job that names none: that of the innermost block, or else that of the running job."""

from __future__ import annotations

import sys
from collections.abc import Callable
from typing import TYPE_CHECKING

from synod._key_blocks import LimitKeyBlock, block_key, running_job
from synod.context import Context

if TYPE_CHECKING:
    from decimal import Decimal
    from uuid import UUID

extend_django_on_commit: Callable[[], None]
"""Makes the callbacks of Django's `on_commit` run in the block that has registered them. `synod._assembly` sets it."""


def limit_key(key: str | int | float | Decimal | UUID | None) -> LimitKeyBlock:
    """Gives a limit key to each job that is sent inside a `with` block, unless the job has a key of its own.

    ```python
    with synod.limit_key(request.tenant.id):
        send_invoice.delay(invoice.id)
    ```

    It applies to Synod's jobs and durable calls, and to the tasks of Celery and Django, but not to schedules. A number
    or a UUID becomes text. With None or `""`, the jobs have no key, and don't inherit one. As a decorator, it puts
    each call of a function or a coroutine function in a block.

    Raises TypeError or ValueError if `key` is no valid key.
    """
    # Most of a worker's processes never need this module's imports.
    from synod._key_text import key_text

    text = "" if key is None else key_text(key)
    if "django.db" in sys.modules:
        extend_django_on_commit()  # noqa: F821 (`synod._assembly` sets it)
    return LimitKeyBlock(text)


def default_key(inherit: bool | None, *, by_default: bool = False, job: Context | None = None) -> str | None:
    """Returns the key for the jobs that are sent now, by `job` or else by the running job.

    Whether they inherit is decided by the sender's option `inherit`, or else by the worker's, or else by `by_default`.
    """
    job = job or running_job()
    key = block_key(job)
    if key is not None:
        return key or None
    return job.limit_key if job and passes_key_on(job, inherit, by_default=by_default) else None


def passes_key_on(job: Context, inherit: bool | None, *, by_default: bool) -> bool:
    # A task or thread that outlives its job may go on to send for other jobs, as one that flushes a buffer does.
    if job._has_attempt_ended:
        return False
    if inherit is None:
        return by_default if job._inherit_limit_key is None else job._inherit_limit_key
    return inherit


def without_inheritance() -> LimitKeyBlock:
    """For a job that its sender waits for. With the sender's key, it might wait for the place that the sender holds."""
    return LimitKeyBlock(default_key(inherit=False) or "")


def without_default_key() -> LimitKeyBlock:
    """For jobs whose keys are settled, and for the library's own jobs."""
    return LimitKeyBlock("")
