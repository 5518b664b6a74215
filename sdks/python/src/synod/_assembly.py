"""Hands the core what its public methods need from higher layers. Each layer is imported only on first use."""

from __future__ import annotations

from importlib.util import find_spec
from typing import TYPE_CHECKING, Any

from synod import _delay, _limit_keys
from synod.context import Context

if TYPE_CHECKING:
    from synod._journal.journal import Journal
    from synod.client import Workflow
    from synod.handlers import HandlerJob


def assemble() -> None:
    # `delay_on_commit` also works without "synod.django" in INSTALLED_APPS, so that app can't register the function.
    _delay.submit_after_commit = _submit_after_django_commit
    _limit_keys.extend_django_on_commit = _extend_django_on_commit
    Context._create_local_journal = _create_local_journal


def _submit_after_django_commit(job: HandlerJob[Any] | Workflow, idempotency_key: str | None) -> None:
    if find_spec("django") is None:
        raise ImportError("delay_on_commit waits for a transaction of Django, which is not installed: use `delay`")
    from synod.django import submit_on_commit

    submit_on_commit(job, idempotency_key=idempotency_key)


def _extend_django_on_commit() -> None:
    from synod.django._limit_keys import extend_on_commit

    extend_on_commit()


def _create_local_journal(context: Context) -> Journal:
    from synod._journal.local_store import LocalStore
    from synod.worker.guarded_journal import create_guarded_journal

    return create_guarded_journal(context, LocalStore(context.job_id))
