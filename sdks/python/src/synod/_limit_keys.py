"""Finds the limit key for a job that names none: that of the innermost block, or else that of the running job."""

from __future__ import annotations

import sys
from collections.abc import Callable
from contextlib import AbstractContextManager
from contextvars import ContextVar
from typing import TYPE_CHECKING, NamedTuple

from synod._current_context import running_context
from synod._variable_scope import VariableScope
from synod.context import Context

if TYPE_CHECKING:
    from decimal import Decimal
    from uuid import UUID

extend_django_on_commit: Callable[[], None]
"""Makes the callbacks of Django's `on_commit` run in the block that has registered them. `synod._assembly` sets it."""


class Block(NamedTuple):
    key: str
    """The empty string means no key."""
    job: Context | None
    """The attempt that has opened the block. A block doesn't reach other jobs that run in the same thread."""


current_block: ContextVar[Block | None] = ContextVar("synod_limit_key", default=None)


def limit_key(key: str | int | float | Decimal | UUID | None) -> AbstractContextManager[None]:
    """Gives a limit key to each job that is sent inside a `with` block, unless the job has a key of its own.

    ```python
    with synod.limit_key(request.tenant.id):
        send_invoice.delay(invoice.id)
    ```

    It applies to Synod's jobs and durable calls, and to the tasks of Celery and Django, but not to schedules. A number
    or a UUID becomes text. With None or `""`, the jobs have no key, and don't inherit one.

    Raises TypeError or ValueError if `key` is no valid key.
    """
    # Most of a worker's processes never need this module's imports.
    from synod._key_text import key_text

    text = "" if key is None else key_text(key)
    if "django.db" in sys.modules:
        extend_django_on_commit()  # noqa: F821 (`synod._assembly` sets it)
    return _block(text)


def default_key(inherit: bool | None, *, by_default: bool = False, job: Context | None = None) -> str | None:
    """Returns the key for the jobs that are sent now, by `job` or else by the running job.

    Whether they inherit is decided by the sender's option `inherit`, or else by the worker's, or else by `by_default`.
    """
    job = job or running_job()
    block = current_block.get()
    if block is not None and block.job is job:
        return block.key or None
    # A task or thread that outlives its job may go on to send for other jobs, as one that flushes a buffer does.
    if job is None or job._has_attempt_ended:
        return None
    if inherit is None:
        inherit = by_default if job._inherit_limit_key is None else job._inherit_limit_key
    return job.limit_key if inherit else None


def without_inheritance() -> AbstractContextManager[None]:
    """For a job that its sender waits for. With the sender's key, it might wait for the place that the sender holds."""
    return _block(default_key(inherit=False) or "")


def without_default_key() -> AbstractContextManager[None]:
    """For jobs whose keys are settled, and for the library's own jobs."""
    return _block("")


def running_job() -> Context | None:
    """The stand-in for the context of a direct call is no job, and neither is a test's mock."""
    context = running_context.get()
    return context if isinstance(context, Context) and not context._is_direct_call else None


def _block(key: str) -> AbstractContextManager[None]:
    return VariableScope(current_block, Block(key, running_job()))
