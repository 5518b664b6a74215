"""The command line of `celery synod-move`."""

from typing import BinaryIO

import click

from synod.celery._move.declared_revocations import DeclaredRevocations
from synod.celery._move.errors import MoveError
from synod.celery._move.redis_url import connection_to
from synod.celery._move.revoked_file import revoked_ids_in

_FOR_FROM = ("revoked_files", "no_revoked", "revoked_stamps", "no_revoked_stamps", "ignore_silent_workers")
_FOR_TO = ("include_paused",)


# click would print an extra argument in its error, and that argument may be a URL with a password.
@click.command("synod-move", context_settings={"allow_extra_args": True})
@click.option("--from", "source", metavar="URL", help="Move the tasks from this Redis to Synod.")
@click.option("--to", "destination", metavar="URL", help="Move the tasks from Synod to this Redis.")
@click.option("-Q", "--queues", multiple=True, help="The queues, separated by commas. By default, the application's.")
@click.option("--dry-run", is_flag=True, help="Show what would move and what would stay, and change nothing.")
@click.option(
    "--revoked",
    "revoked_files",
    type=click.File("rb"),
    metavar="FILE",
    multiple=True,
    help="With --from: the saved output of `celery inspect revoked`.",
)
@click.option("--no-revoked", is_flag=True, help="With --from: no task is revoked.")
@click.option(
    "--revoked-stamp",
    "revoked_stamps",
    metavar="HEADER=VALUE",
    multiple=True,
    help="With --from: a stamp that was given to `revoke_by_stamped_headers`. Repeat it for each.",
)
@click.option("--no-revoked-stamps", is_flag=True, help="With --from: no task is revoked by its stamps.")
@click.option("--ignore-silent-workers", is_flag=True, help="With --from: go on although a worker doesn't reply.")
@click.option("--include-paused", is_flag=True, help="With --to: also move paused tasks, which then run.")
@click.pass_context
def move(
    context: click.Context,
    *,
    source: str | None,
    destination: str | None,
    queues: tuple[str, ...],
    dry_run: bool,
    revoked_files: tuple[BinaryIO, ...],
    no_revoked: bool,
    revoked_stamps: tuple[str, ...],
    no_revoked_stamps: bool,
    ignore_silent_workers: bool,
    include_paused: bool,
) -> None:
    """Move waiting tasks from Redis to Synod, or back.

    The application's own broker must be Synod. Stop the workers at the source first. If the command is killed, run it
    again. The exit status is 0 if everything has moved, 3 if something has stayed, and 1 after a refusal or a failure.
    """
    url = source or destination
    if context.args or not url or (source is not None and destination is not None):
        context.fail("Give the URL of Redis after either --from or --to, and no other arguments.")
    _refuse_options(context, _FOR_TO if source else _FOR_FROM, "--to" if source else "--from")
    named_queues = _queue_names(context, queues)
    app = context.obj.app
    connection = connection_to(url, app)
    if revoked_files and no_revoked:
        context.fail("Give either --revoked or --no-revoked.")
    if revoked_stamps and no_revoked_stamps:
        context.fail("Give either --revoked-stamp or --no-revoked-stamps.")
    if source and not (revoked_files or no_revoked):
        raise MoveError(
            "On Redis, only the workers' memory knows which tasks are revoked, and those tasks would run on Synod. "
            "Before you stop the workers, save the output of `celery inspect revoked`, and give it with "
            "--revoked FILE. If no task is revoked, give --no-revoked."
        )
    knows_stamps = revoked_stamps or no_revoked_stamps or no_revoked
    revocations = DeclaredRevocations(
        task_ids=frozenset(task_id for file in revoked_files for task_id in revoked_ids_in(file.read(), file.name)),
        stamps=frozenset(_stamp(context, text) for text in revoked_stamps) if knows_stamps else None,
    )

    # This module needs Redis's client, for which `connection_to` has checked.
    from synod.celery._move.move import Move

    prepared = Move(app, connection, named_queues, is_dry_run=dry_run)
    if source:
        context.exit(prepared.from_redis(revocations, ignore_silent_workers=ignore_silent_workers))
    context.exit(prepared.to_redis(include_paused=include_paused))


def _refuse_options(context: click.Context, names: tuple[str, ...], direction: str) -> None:
    for option in context.command.params:
        if option.name in names and context.params[option.name]:
            context.fail(f"{option.opts[0]} works only with {direction}.")


def _queue_names(context: click.Context, values: tuple[str, ...]) -> list[str]:
    names = [name.strip() for value in values for name in value.split(",")]
    if not all(names):
        context.fail("-Q has an empty name. Leave -Q out to move the application's own queues.")
    return list(dict.fromkeys(names))


def _stamp(context: click.Context, text: str) -> tuple[str, str]:
    header, has_value, value = text.partition("=")
    if not (header and has_value):
        context.fail("--revoked-stamp takes HEADER=VALUE.")
    return header, value
