"""`manage.py synod_worker`."""

import os
import sys
from argparse import ArgumentParser
from collections.abc import Sequence
from typing import Any

from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.core.management.base import BaseCommand, CommandError
from django.db import connections

from synod.django import _settings
from synod.worker.command import replace_process, run
from synod.worker.options import add_flags, options_of


class Command(BaseCommand):
    help = (
        "Runs the project's tasks for a Synod cluster. At SIGTERM or Ctrl-C, the worker lets running attempts finish. "
        "A second signal asks them to stop, and a third kills them."
    )

    _owns_process = False
    """False under `call_command`, whose caller expects the command to return."""

    def run_from_argv(self, argv: Sequence[str]) -> None:
        self._owns_process = True
        super().run_from_argv(argv)

    def add_arguments(self, parser: ArgumentParser) -> None:
        self._parser = parser
        add_flags(parser, _variables())

    def handle(self, *args: Any, **parsed: Any) -> None:
        if parsed.get("inherit_limit_key") is None:
            parsed["inherit_limit_key"] = _settings.read().get("INHERIT_LIMIT_KEY")
        options = options_of({**parsed, "modules": ["synod.django._worker"]}, self._parser)
        if not settings.SETTINGS_MODULE:
            raise CommandError("The worker's processes need a settings module: set DJANGO_SETTINGS_MODULE.")
        if _settings.read().get("EAGER"):
            raise CommandError('SYNOD["EAGER"] is True, so tasks run where they are submitted: set it to False.')
        os.environ[_settings.WORKER_ID_VARIABLE] = options.worker_id
        # The system checks may have connected, and this process makes no more queries.
        connections.close_all()
        if self._owns_process:
            replace_process(options)
        if status := run(options):
            sys.exit(status)


def _variables() -> dict[str, str]:
    """The defaults of the flags. The setting's credentials are for submitting, so a worker's own come first."""
    try:
        from_settings = _settings.as_variables()
    except ImproperlyConfigured:
        # The system checks report the problem, or else `handle` does.
        from_settings = {}
    credentials = {key: from_settings.pop(f"SYNOD_{key}", "") for key in ("TOKEN", "IDENTITY_TOKEN_FILE")}
    variables = {**os.environ, **from_settings}
    for prefix in ("SYNOD_", "SYNOD_SUBMIT_"):
        if not any(variables.get(prefix + key) for key in credentials):
            variables |= {prefix + key: value for key, value in credentials.items()}
    return variables
