"""Runs `celery synod-worker`, which checks its flags and then becomes the worker's supervisor.

Celery has imported the application by now, and the supervisor must not hold it. So the command line is passed on as
text, and Celery's main process reads it again. The other global options are passed on as the variables and the working
directory that Celery has set.
"""

import logging
import os
import shlex
import sys
from typing import NoReturn

import click
from celery.exceptions import ImproperlyConfigured, SecurityError
from celery.platforms import create_pidlock, maybe_drop_privileges
from celery.utils.nodenames import node_format
from click.core import ParameterSource

from synod.celery._broker_settings import BrokerSettings, broker_settings
from synod.celery._command_line import CommandLine
from synod.celery._flags import WorkerFlags
from synod.celery._program import PROGRAM_APP, remember_program
from synod.worker.command import replace_with_supervisor


def start_worker(context: click.Context, first_directory: str) -> NoReturn:
    root = context.find_root()
    flags = WorkerFlags(root, context.args)
    app = _app_name(root)
    if app is None and not remember_program(first_directory):
        context.fail(
            "The worker's processes import the application by its name: give that name with -A. "
            "If an older Celery drops the -A of app.start, set the variable APP to that name."
        )
    line = CommandLine(app or PROGRAM_APP, context.args, is_quiet=root.obj.quiet, has_no_color=root.obj.no_color)
    for warning in flags.warnings():
        click.echo(f"warning: {warning}", err=True)
    try:
        arguments = [*worker_arguments(flags, line), *shlex.split(os.environ.get("SYNOD_WORKER_FLAGS", ""))]
    except ValueError as error:
        context.fail(f"SYNOD_WORKER_FLAGS is invalid: {error}")
    try:
        arguments += _broker_arguments(broker_settings(root.obj.app.connection_for_write()))
    except ImproperlyConfigured as error:
        raise click.ClickException(str(error)) from error
    try:
        maybe_drop_privileges(uid=flags.values["uid"], gid=flags.values["gid"])
    except (KeyError, OSError, SecurityError) as error:
        context.fail(f"Can't change to the user of --uid or the group of --gid: {error}")
    if pid_file := flags.values["pidfile"]:
        lock = create_pidlock(node_format(pid_file, flags.values["hostname"]))
        arguments.append(f"--remove-at-exit={lock.path}")
    try:
        replace_with_supervisor(arguments)
    except PermissionError:
        # click would have to import more modules to print the error, which that user can't read either.
        sys.exit(f"The worker's user may not run {sys.executable}: install Python where that user can read it.")


def worker_arguments(flags: WorkerFlags, line: CommandLine) -> list[str]:
    """Translates what the supervisor has to know. Celery's main process tells it the size of a prefork pool."""
    level = logging.getLevelName(min(flags.values["loglevel"], logging.ERROR))
    arguments = ["worker", f"--celery={line.app}", f"--celery-command={line}", f"--log-level={level}"]
    if flags.is_given("hostname"):
        # Celery's parser has already filled in the placeholders.
        arguments.append(f"--hostname={flags.values['hostname'].replace('%', '%%')}")
    if flags.pool != "prefork":
        arguments += ["--processes=1", f"--concurrency={flags.thread_count}", "--no-preload"]
    elif flags.values.get("pool_start_method") == "spawn":
        arguments.append("--no-preload")
    return arguments


def _broker_arguments(settings: BrokerSettings) -> list[str]:
    """As flags, the URL's hosts take precedence over the variables."""
    arguments = [f"--celery-queue-prefix={settings.queue_prefix}"] if settings.queue_prefix else []
    if addresses := ",".join(settings.url.addresses):
        arguments += [f"--address={addresses}", f"--submit-address={addresses}"]
    return arguments


def _app_name(root: click.Context) -> str | None:
    """Returns None without `-A`, or if a program has given Celery the application's object, as `app.start` does."""
    app = root.params["app"]
    if app is None or isinstance(app, str):
        return app
    # The parser of Celery 5.3 replaces the name with the application.
    option = next(it for it in root.command.params if it.name == "app")
    if root.get_parameter_source("app") == ParameterSource.COMMANDLINE:
        texts, *_ = root.command.make_parser(root).parse_args(sys.argv[1:])
        # The arguments of `app.start` are not in `sys.argv`.
        if "app" in texts:
            return texts["app"]
    return option.resolve_envvar_value(root)
