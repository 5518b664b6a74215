"""How `celery synod-worker` reads the flags of `celery worker`. tests/worker/test_celery_command.py runs workers."""

import os
import subprocess
import sys

import click
import pytest
from celery import Celery
from celery.bin.base import CLIContext
from celery.bin.worker import worker as celery_worker

from synod.celery._command import worker_arguments
from synod.celery._command_line import CommandLine
from synod.celery._flags import _ACCEPTED, _ADVICE_BY_REFUSED_FLAG, WorkerFlags
from synod.worker.core.options import WorkerOptions
from synod.worker.options import parse_options


def flags_of(text: str, **settings: object) -> WorkerFlags:
    app = Celery(set_as_current=False)
    app.conf.update(settings)
    root = click.Context(click.Group("celery"), obj=CLIContext(app=app, no_color=True, workdir=None))
    return WorkerFlags(root, text.split())


def options_of(text: str, **settings: object) -> WorkerOptions:
    return parse_options(worker_arguments(flags_of(text, **settings), CommandLine("shop", text.split())), {})


def test_every_flag_of_celery_is_accepted_or_has_advice() -> None:
    assert {option.name for option in celery_worker.params} <= _ACCEPTED | _ADVICE_BY_REFUSED_FLAG.keys()


@pytest.mark.parametrize(
    ("text", "settings", "concurrency"),
    [
        ("", {}, None),
        ("", {"worker_concurrency": 3}, 3),
        ("-c 5", {"worker_concurrency": 3}, 5),
        ("-c 5 --autoscale 8,2", {}, 8),
    ],
)
def test_concurrency_means_processes(text: str, settings: dict[str, object], concurrency: int | None) -> None:
    options = options_of(text, **settings)
    assert (options.has_default_processes, options.concurrency, options.preload) == (True, 1, True)
    assert flags_of(text, **settings).concurrency == concurrency


@pytest.mark.parametrize(
    ("text", "settings", "threads"),
    [
        ("-P threads -c 20", {}, 20),
        ("-P threads", {}, os.cpu_count()),
        ("", {"worker_pool": "threads", "worker_concurrency": 7}, 7),
        ("--pool=solo -c 4", {}, 1),
    ],
)
def test_threads_and_solo_have_one_unforked_process(text: str, settings: dict[str, object], threads: int) -> None:
    options = options_of(text, **settings)
    assert (options.processes, options.concurrency, options.preload) == (1, threads, False)


@pytest.mark.parametrize(("text", "level"), [("", "WARNING"), ("-l info", "INFO"), ("-l fatal", "ERROR")])
def test_the_supervisor_logs_at_celerys_level(text: str, level: str) -> None:
    assert options_of(text).log_level == level


def test_only_a_given_node_name_is_passed_on() -> None:
    assert (options_of("").hostname, options_of("-n mail@host").hostname) == (None, "mail@host")


@pytest.mark.parametrize(
    ("text", "advice"),
    [
        ("-P gevent -c 500", "-P threads -c 500"),
        ("-D", "--detach: let a service manager"),
        ("-S state", "--statedb: leave it out"),
        ("--umask 22", "--umask: set the umask"),
        ("--executable python", "--executable: run"),
        ("stray", "stray is neither a flag"),
    ],
)
def test_what_cannot_work_is_refused_with_advice(text: str, advice: str) -> None:
    with pytest.raises(click.UsageError, match=advice):
        flags_of(text)


def test_a_flag_of_a_later_celery_is_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(celery_worker, "params", [*celery_worker.params, click.Option(["--new"])])
    flags_of("")
    with pytest.raises(click.UsageError, match="--new"):
        flags_of("--new 1")


@pytest.mark.parametrize(
    ("text", "flags"),
    [
        ("-E -O fair --without-gossip --without-mingle --without-heartbeat --heartbeat-interval 5", []),
        ("--autoscale 8,2", ["--autoscale"]),
        ("-P solo -c 1 --time-limit 5", []),
        ("-P solo -c 2", ["--concurrency"]),
        ("-P threads -c 2 --time-limit 5 --max-tasks-per-child 9", ["--time-limit", "--max-tasks-per-child"]),
        ("--scheduler django", ["--scheduler"]),
    ],
)
def test_a_flag_without_its_effect_gets_a_warning(text: str, flags: list[str]) -> None:
    assert [warning.split()[0] for warning in flags_of(text).warnings()] == flags


def test_the_main_process_gets_the_command_line_unchanged() -> None:
    line = CommandLine("synod-worker", ["-q", "it's", "a b", "synod-worker", "--", ""], has_no_color=True)
    assert CommandLine.parse(str(line)) == line


def test_the_plain_worker_answers_celerys_flags_by_naming_the_command(capsys: pytest.CaptureFixture[str]) -> None:
    shared = {"-n", "--hostname", "--concurrency", "--queues"}
    flags = {flag for option in celery_worker.params for flag in option.opts} - shared
    for flag in [*flags, "-A", "-Ofair", "--loglevel=info"]:
        with pytest.raises(SystemExit):
            parse_options(["worker", "--celery=shop", flag, "a,b"], {})
        assert "synod-worker" in capsys.readouterr().err, flag


def test_the_entry_point_adds_only_a_command_to_a_celery_with_another_broker() -> None:
    program = """
import sys, celery.bin.base
modules = set(sys.modules)
import synod_celery_command
assert set(sys.modules) - modules == {"synod_celery_command"}
from celery.bin.celery import celery
assert "synod-worker" in celery.commands
celery.main(["-b", "memory://", "call", "anything"], standalone_mode=False)
assert "synod" not in sys.modules
"""
    subprocess.run([sys.executable, "-c", program], check=True)
