"""Gives each attempt working database connections, as Django does for each request."""

import logging
import threading
from collections.abc import Awaitable, Callable
from typing import Any

from asgiref.sync import ThreadSensitiveContext, sync_to_async
from django.core.cache import caches
from django.db import DatabaseError, InterfaceError, close_old_connections, connections, reset_queries
from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.backends.signals import connection_created
from django.db.transaction import TransactionManagementError
from django.utils import timezone, translation

import synod
from synod import hooks
from synod._journal.steps import step_checks
from synod.django import _transactions
from synod.hooks.registry import Hook, around_returned_awaitables

_this_thread = threading.local()
_latest_attempt = object()
"""A token that is replaced whenever an attempt begins."""


def install() -> None:
    """Call it only in a worker's process. Elsewhere it would close the connections of a request or a test."""
    synod.on_process_start(_prepare_process)
    hooks.add_outermost(hooks.Dual(_around_attempt, _around_async_attempt))
    around_returned_awaitables.append(Hook(_around_async_attempt, is_async=True))
    _transactions.guard_all_steps()
    step_checks.append(_problem_of_uncommitted_step)


def _around_attempt(context: synod.Context, next: Callable[[], Any]) -> Any:
    _begin_attempt()
    try:
        result = next()
        _refuse_uncommitted_writes()
        return result
    finally:
        _end_attempt(keep_connections=True)


async def _around_async_attempt(context: synod.Context, next: Callable[[], Awaitable[Any]]) -> Any:
    """Like a request under ASGI, the attempt gets a thread of its own for the ORM, whose connections end with it."""
    async with ThreadSensitiveContext():
        await sync_to_async(_begin_attempt)()
        # Inside `finally`, sync_to_async would add its own frames to the task's traceback.
        try:
            result, error = await next(), None
            await sync_to_async(_refuse_uncommitted_writes)()
        except BaseException as raised:
            result, error = None, raised
        await sync_to_async(_end_attempt)(keep_connections=False)
    if error is not None:
        raise error
    return result


def _prepare_process() -> None:
    """Makes Django check a connection before it is reused. A worker's connections are often idle for long."""
    connection: Any
    for connection in connections.all():
        # What the application's start has opened doesn't have the check yet.
        connection.close()
        connection.settings_dict["CONN_HEALTH_CHECKS"] = True
        if _has_pool(connection):
            # Only a project with a pool is sure to have psycopg.
            from synod.django import _pools

            _pools.reopen(connection)
    caches.close_all()
    connection_created.connect(_check_in_other_threads)


def _has_pool(connection: Any) -> bool:
    return connection.vendor == "postgresql" and getattr(connection, "pool", None) is not None


def _begin_attempt() -> None:
    """Call it in the thread that makes the attempt's queries."""
    global _latest_attempt
    _latest_attempt = object()
    _this_thread.runs_attempts = True
    _transactions.forget_entered_blocks()
    reset_queries()
    close_old_connections()


def _refuse_uncommitted_writes() -> None:
    """Call it when the handler has returned. Its job must not succeed if the attempt's end rolls its writes back."""
    if (alias := _database_with_uncommitted_writes()) is not None:
        raise TransactionManagementError(
            f"the job returned without committing its transaction on database {alias!r}, so its writes "
            "are rolled back: use `with transaction.atomic()`, or call transaction.commit()"
        )


def _problem_of_uncommitted_step(name: str) -> str | None:
    """Outside autocommit mode, a wait or an error would roll back the writes of a step that is recorded as done."""
    if (alias := _database_with_uncommitted_writes()) is None:
        return None
    return (
        f"the step {name!r} can't be recorded while database {alias!r} has uncommitted writes: "
        "call transaction.commit() before the step, and at the end of its function"
    )


def _database_with_uncommitted_writes() -> str | None:
    for connection in connections.all(initialized_only=True):
        if _has_open_transaction(connection) and not _has_only_read(connection):
            return connection.alias
    return None


def _has_only_read(connection: Any) -> bool:
    """Outside autocommit mode, any query begins a transaction in Postgres, which gives it an id at its first write."""
    if connection.vendor != "postgresql" or connection.in_atomic_block:
        return False
    try:
        with connection.cursor() as cursor:
            cursor.execute("SELECT txid_current_if_assigned()")
            return cursor.fetchone()[0] is None
    except (DatabaseError, InterfaceError):
        return False


def _end_attempt(*, keep_connections: bool) -> None:
    """Call it in the same thread. A failing database must not change the outcome of work that is already done."""
    logger = logging.getLogger("synod.django")
    for connection in connections.all(initialized_only=True):
        try:
            if _has_open_transaction(connection):
                logger.warning("The job left a transaction open on database %r. It is rolled back.", connection.alias)
                # An object that is closed inside an `atomic` block would refuse to connect again.
                del connections[connection.alias]
                connection.close()
            elif keep_connections:
                connection.close_if_unusable_or_obsolete()
            else:
                connection.close()
        except (DatabaseError, InterfaceError):
            logger.warning("The connection to database %r could not be closed.", connection.alias, exc_info=True)
    caches.close_all()
    # With asgiref before 3.8, these belong to the thread and not to the attempt's context.
    translation.deactivate()
    timezone.deactivate()


def _has_open_transaction(connection: Any) -> bool:
    """Also asks psycopg and sqlite3, which know of a transaction that was begun without `atomic`."""
    driver = connection.connection
    status = getattr(getattr(driver, "info", None), "transaction_status", None)
    # 2 and 3 are libpq's numbers for a transaction and a failed transaction.
    return bool(connection.in_atomic_block or status in (2, 3) or getattr(driver, "in_transaction", False))


def _check_in_other_threads(connection: Any, **_: Any) -> None:
    """A thread of the application's own pool keeps its connection, so it checks it again after an attempt has begun.

    Only that thread decides so. A check that another thread asked for could hit a connection that is being opened.
    """
    if getattr(_this_thread, "runs_attempts", False):
        return
    # Django leaves the check of a pooled connection to the pool, to which such a thread doesn't return it.
    checking_class: Any = BaseDatabaseWrapper if _has_pool(connection) else type(connection)
    driver = connection.connection
    checked_for = _latest_attempt

    def check() -> None:
        nonlocal checked_for
        if checked_for is not _latest_attempt and connection.connection is driver and not connection.in_atomic_block:
            checked_for = _latest_attempt
            connection.health_check_done = False
        checking_class.close_if_health_check_failed(connection)

    connection.close_if_health_check_failed = check
