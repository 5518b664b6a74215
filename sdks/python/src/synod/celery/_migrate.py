"""Refuses `celery migrate`. It can't consume from Synod, and would leave on the old broker what it copies to Synod."""

import sys

import click

from synod.celery._call_stack import calls_of


def refuse_migration() -> None:
    """Raises an error that the `celery` command prints, if Celery's migration is the caller."""
    migrate = sys.modules.get("celery.contrib.migrate")
    if migrate and calls_of(migrate.migrate_tasks):
        raise click.ClickException(
            "celery migrate doesn't work with Synod. Use `celery -A proj synod-move --from redis://…` or `--to redis://…`."
        )
