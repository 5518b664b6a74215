"""Makes psycopg's connection pools recover promptly from a restart of the database.

A pool backs off exponentially in two places: between the broken connections that it finds for one caller, and between
its attempts to reconnect. Either pause can outlast the caller's timeout, although the database is up again.
"""

from contextlib import suppress
from typing import Any

import psycopg

_RECONNECT_SECONDS = 1
"""How long a pool tries to replace a connection. Its pauses are no longer than this."""

_REQUEST_SECONDS = 0.1
"""How long `_reconnect_for_waiting_callers` occupies one of the pool's threads."""

_RECONNECT_OPTIONS = frozenset({"reconnect_timeout", "reconnect_failed", "max_waiting"})
"""A pool with one of these options keeps its own way to reconnect. With `max_waiting`, it may refuse our request."""


def reopen(database: Any) -> None:
    """Replaces the pool of one of Django's `connections`."""
    database.close_pool()
    # Several databases may share one dict of options, so it is copied.
    options = database.settings_dict["OPTIONS"]
    pool_options = {} if options["pool"] is True else dict(options["pool"])
    base = pool_options.get("connection_class", psycopg.Connection)
    pool_options["connection_class"] = _connection_class(base, database)
    if _RECONNECT_OPTIONS.isdisjoint(pool_options):
        pool_options["reconnect_timeout"] = _RECONNECT_SECONDS
        pool_options["reconnect_failed"] = _reconnect_for_waiting_callers
    database.settings_dict["OPTIONS"] = {**options, "pool": pool_options}
    # If an attempt started the pool's threads, they would count as its leftovers when it fails.
    database.pool.open(wait=False)


def _connection_class(base: Any, database: Any) -> type:
    """The pool's health check calls `execute`. Django before 6.1 doesn't let us replace the check itself."""

    class Connection(base):  # type: ignore[misc]
        def execute(self, *args: Any, **kwargs: Any) -> Any:
            try:
                return super().execute(*args, **kwargs)
            except psycopg.Error:
                if self.broken:
                    # This discards all broken connections, so the caller's next one works.
                    database.pool.check()
                raise

    return Connection


def _reconnect_for_waiting_callers(pool: Any) -> None:
    """A pool that has given up connects again only at the next request, so this sends one."""
    if pool.get_stats()["requests_waiting"]:
        with suppress(psycopg.OperationalError):
            pool.putconn(pool.getconn(timeout=_REQUEST_SECONDS))
