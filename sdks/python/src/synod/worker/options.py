"""Parses and checks the worker's command line."""

import argparse
import ipaddress
import math
import os
import re
import socket
import ssl
from collections.abc import Mapping, Sequence
from dataclasses import fields
from typing import Any

from synod._local_cluster import DEFAULT_ADDRESSES
from synod.worker.core.options import WorkerOptions
from synod.worker.core.system import host
from synod.worker.safeguards import safeguard_names  # noqa: TID251 (imports no safeguard)
from synod.worker.single_value import SingleValue

_MAX_CAPACITY = 10_000
_SAFEGUARDS_THAT_OVERRULE_CELERY = (
    "background-work",
    "environment",
    "interruptions",
    "leftovers",
    "log-records",
    "process-state",
)
_CELERY_FLAG = re.compile(
    r"-[ABCDEIOPQSXbcflqs]|--(app|autoscale|beat|broker|config|detach|disable-prefetch|discard|events|exclude-queues"
    r"|executable|gid|heartbeat-interval|include|loader|logfile|loglevel|max-\w+-per-child|no-color|optimization"
    r"|pidfile|pool|prefetch-multiplier|purge|quiet|result-backend|schedule|skip-checks|soft-time-limit|statedb"
    r"|task-events|time-limit|uid|umask|without|workdir)[\w-]*"
)
_CREDENTIALS = (("token", "identity_token_file"), ("submit_token", "submit_identity_token_file"))
_SECONDS_PER_UNIT = {"ms": 0.001, "s": 1, "m": 60, "h": 3_600, "d": 86_400}
_AMOUNT_PER_UNIT = {"": 1, "K": 1e3, "M": 1e6, "G": 1e9, "T": 1e12, "Ki": 2**10, "Mi": 2**20, "Gi": 2**30, "Ti": 2**40}


def parse_options(arguments: Sequence[str], environment: Mapping[str, str]) -> WorkerOptions:
    """Prints a message and exits with status 2 if the options are invalid."""
    parser = argparse.ArgumentParser(prog="python -m synod")
    worker = parser.add_subparsers(required=True, metavar="worker").add_parser(
        "worker",
        help="run handlers for a cluster",
        usage="%(prog)s (MODULE [MODULE ...] | --celery APP) [options]",
        description="Runs the handlers of the modules in child processes. At SIGTERM or Ctrl-C, the worker lets "
        "running attempts finish. A second signal asks them to stop, and a third kills them. With --celery, "
        "signals mean what they do in Celery.",
    )
    worker.add_argument(
        "modules", nargs="*", metavar="MODULE", type=_module, help="a module with handlers, such as app.tasks"
    )
    worker.add_argument(
        "--celery", action=SingleValue, metavar="APP", help="run a Celery application's tasks, such as proj.celery:app"
    )
    worker.add_argument(
        "-n",
        "--hostname",
        action=SingleValue,
        metavar="NAME",
        help="the node name with --celery, such as mail@%%h (default: celery@%%h, or celery2@%%h and so on for the "
        "further workers of a host)",
    )
    # Only `celery synod-worker` gives these flags.
    worker.add_argument("--celery-command", help=argparse.SUPPRESS)
    worker.add_argument("--celery-queue-prefix", help=argparse.SUPPRESS)
    worker.add_argument("--remove-at-exit", help=argparse.SUPPRESS)
    add_flags(worker, environment)
    for argument in arguments:
        if flag := _CELERY_FLAG.match(argument):
            worker.error(f"{flag[0]} is a flag of Celery: `celery -A APP synod-worker` takes those of `celery worker`")
    parsed = parser.parse_args(arguments)
    if bool(parsed.modules) == bool(parsed.celery):
        worker.error("give either a MODULE or --celery APP")
    if parsed.hostname is not None and not parsed.celery:
        worker.error("--hostname is Celery's node name, and needs --celery: name any other worker with --id")
    return options_of(vars(parsed), worker)


def add_flags(parser: argparse.ArgumentParser, environment: Mapping[str, str]) -> None:
    """Adds all of the worker's flags to a parser, which may be that of another command, such as `manage.py`."""
    parser.register("action", None, SingleValue)
    _add_worker_options(parser)
    _add_connection_options(parser, environment)


def options_of(parsed: Mapping[str, Any], parser: argparse.ArgumentParser) -> WorkerOptions:
    """Takes `modules` and the values of the worker's flags from `parsed`. Reports a problem with `parser.error`."""
    if problem := host.problem():
        parser.exit(1, f"{problem}\n")
    values: dict[str, Any] = {option.name: parsed.get(option.name) for option in fields(WorkerOptions)}
    values |= _credentials(parsed, parser)
    values["labels"] = dict(values["labels"])
    values["resources"] = dict(values["resources"])
    values["has_default_processes"] = values["processes"] is None
    values["processes"] = values["processes"] or host.usable_processors()
    if values["preload"] is None:
        # In Celery's thread pool, tasks run in the process that has imported them.
        is_thread_pool = values["processes"] == 1 and values["concurrency"] > 1
        values["preload"] = bool(values["celery"]) and not values["reload"] and not is_thread_pool
    if values["celery"]:
        values["disabled_safeguards"] = [*values["disabled_safeguards"], *_SAFEGUARDS_THAT_OVERRULE_CELERY]
    options = WorkerOptions(**values)
    if options.preload and options.reload:
        parser.error("--preload keeps the code that it has imported, so it doesn't work with --reload")
    if options.capacity > _MAX_CAPACITY:
        parser.error(f"--processes times --concurrency is {options.capacity}, and may be at most {_MAX_CAPACITY}")
    if options.max_memory_bytes is not None and not host.resident_bytes(os.getpid()):
        parser.error("--max-memory can't measure processes on this system: use --max-jobs-per-process")
    if problem := _security_problem(options):
        parser.error(problem)
    return options


def _add_worker_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add(
        "--processes",
        type=_count,
        metavar="N",
        help="child processes (default: Celery's worker_concurrency, or one a processor, within the CPU quota: "
        f"{host.usable_processors()} here)",
    )
    add("--concurrency", type=_count, default=1, metavar="N", help="attempts that share a process (default: 1)")
    add("--max-jobs-per-process", type=_count, metavar="N", help="replace a process after this many attempts")
    add(
        "--max-memory",
        dest="max_memory_bytes",
        type=_memory_bytes,
        metavar="SIZE",
        help="replace a process that has more resident memory than this after an attempt, such as 500Mi",
    )
    add("--reload", action="store_true", help="for development: replace the processes when a Python file changes")
    add(
        "--preload",
        action=argparse.BooleanOptionalAction,
        help="import the application once and fork the processes, which then share its memory (default with --celery)",
    )
    add(
        "--inherit-limit-key",
        action=argparse.BooleanOptionalAction,
        help="give a job's limit key to the jobs that it sends (default: only to durable calls and Celery's tasks)",
    )
    add(
        "--disable-safeguards",
        dest="disabled_safeguards",
        type=_safeguards,
        action="extend",
        default=[],
        metavar="A,B",
        help=f"safeguards to turn off: all, or some of {', '.join(safeguard_names())}",
    )
    add(
        "--id",
        dest="worker_id",
        metavar="ID",
        default=f"{socket.gethostname()[:54]}-{os.urandom(4).hex()}",
        help="unique in the cluster (default: the host name and a random suffix)",
    )
    add(
        "--queues",
        type=_list,
        action="extend",
        default=[],
        metavar="A,B",
        help="offer only the handlers that are declared with one of these queues, or consume these queues of Celery",
    )
    add("--labels", type=_pairs, action="extend", default=[], metavar="K=V,...", help="labels that jobs can require")
    add(
        "--resources",
        type=_resources,
        action="extend",
        default=[],
        metavar="K=V,...",
        help="what jobs can reserve, such as cpu=4,memory=8Gi,gpu=1",
    )
    add(
        "--stop-timeout",
        dest="stop_timeout_seconds",
        type=_seconds,
        default=math.inf,
        metavar="DURATION",
        help="how long attempts may run on after SIGTERM, such as 30s (default: no limit)",
    )
    add(
        "--log-level",
        type=str.upper,
        choices=["DEBUG", "INFO", "WARNING", "ERROR"],
        default="INFO",
        help="for the worker, and for handlers unless their modules configure logging (default: INFO)",
    )


def _add_connection_options(parser: argparse.ArgumentParser, environment: Mapping[str, str]) -> None:
    add = parser.add_argument_group("connection", "Each has a variable too, such as SYNOD_TLS_CA.").add_argument
    address = environment.get("SYNOD_ADDRESS", "")
    add(
        "--address",
        dest="addresses",
        type=_addresses,
        metavar="HOST:PORT,...",
        default=address or ",".join(DEFAULT_ADDRESSES),
        help="the coordinators' gRPC addresses (default: those of `synod dev`)",
    )
    add(
        "--submit-address",
        dest="submit_addresses",
        type=_list,
        metavar="URL,...",
        default=environment.get("SYNOD_SUBMIT_ADDRESS") or (address if "://" in address else None),
        help="where tasks that call .delay submit (default: SYNOD_ADDRESS if it has URLs, or else --address)",
    )
    add(
        "--token",
        type=_token,
        help="a token with the role worker; other users can see flags, so prefer SYNOD_TOKEN",
    )
    add(
        "--submit-token",
        type=_token,
        metavar="TOKEN",
        help="a token with the role submitter, for tasks that call .delay (default: --token)",
    )
    add(
        "--identity-token-file",
        metavar="FILE",
        help="sign in with the OpenID Connect token in this file, in place of --token",
    )
    add("--submit-identity-token-file", metavar="FILE", help="the same, in place of --submit-token")
    parser.set_defaults(
        credential_variables={name: environment.get(f"SYNOD_{name.upper()}") for pair in _CREDENTIALS for name in pair}
    )
    add("--tls-ca", metavar="FILE", default=environment.get("SYNOD_TLS_CA"), help="the cluster's CA certificate")
    add("--tls-cert", metavar="FILE", default=environment.get("SYNOD_TLS_CERT"), help="this worker's certificate")
    add("--tls-key", metavar="FILE", default=environment.get("SYNOD_TLS_KEY"), help="the key of --tls-cert")
    add(
        "--insecure",
        action="store_true",
        default=environment.get("SYNOD_INSECURE", "").lower() in ("1", "true", "yes", "on"),
        help="allow addresses other than loopback without TLS",
    )


def _credentials(parsed: Mapping[str, Any], parser: argparse.ArgumentParser) -> dict[str, str | None]:
    """A flag takes precedence over a variable, and among those of one kind, a token takes precedence over a file."""
    chosen: dict[str, str | None] = {}
    for token, file in _CREDENTIALS:
        given = parsed if parsed.get(token) or parsed.get(file) else parsed["credential_variables"]
        try:
            chosen[token] = _token(given[token]) if given[token] else None
        except argparse.ArgumentTypeError as error:
            parser.error(f"SYNOD_{token.upper()}: {error}")
        chosen[file] = os.path.abspath(given[file]) if given[file] and not given[token] else None
    return chosen


def _security_problem(options: WorkerOptions) -> str | None:
    if options.uses_tls:
        return _tls_problem(options)
    for address in options.addresses:
        if not options.insecure and not _is_loopback(address):
            return (
                f"refusing to call {address} without TLS, because others on the network could read and change "
                "everything: give --tls-ca, or accept the risk with --insecure"
            )
    return None


def _tls_problem(options: WorkerOptions) -> str | None:
    """grpc reports an unusable file as a failed connection, which the worker would retry forever."""
    if bool(options.tls_cert) != bool(options.tls_key):
        return "give both --tls-cert and --tls-key, or neither"
    try:
        context = ssl.create_default_context(cafile=options.tls_ca)
    except OSError as error:
        return f"--tls-ca {options.tls_ca} must be a certificate in PEM format: {error.strerror}"
    try:
        if options.tls_cert:
            context.load_cert_chain(options.tls_cert, options.tls_key, password="")
    except OSError as error:
        return f"{options.tls_cert} and {options.tls_key} must be a PEM certificate and its key: {error.strerror}"
    return None


def _is_loopback(address: str) -> bool:
    name = address.rpartition(":")[0].strip("[]")
    try:
        return name == "localhost" or ipaddress.ip_address(name).is_loopback
    except ValueError:
        return False


def _module(text: str) -> str:
    if text.endswith(".py") or not re.fullmatch(r"[\w-]+(\.[\w-]+)*", text):
        raise argparse.ArgumentTypeError(f"{text!r} is not a module's name: write app.tasks for app/tasks.py")
    return text


def _count(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"give a whole number from 1, not {text!r}")
    return int(text)


def _list(text: str) -> list[str]:
    items = [item.strip() for item in text.split(",") if item.strip()]
    if not items:
        raise argparse.ArgumentTypeError("give at least one value")
    return list(dict.fromkeys(items))


def _safeguards(text: str) -> list[str]:
    names, known = _list(text), safeguard_names()
    for name in names:
        if name != "all" and name not in known:
            raise argparse.ArgumentTypeError(f"there is no safeguard {name!r}: give all, or some of {', '.join(known)}")
    return known if "all" in names else names


def _pairs(text: str) -> list[tuple[str, str]]:
    pairs = []
    for item in _list(text):
        name, equals, value = item.partition("=")
        if not name or not equals:
            raise argparse.ArgumentTypeError(f"write name=value, not {item!r}")
        pairs.append((name, value))
    return pairs


def _quantity(text: str, units: Mapping[str, float], examples: str) -> float:
    match = re.fullmatch(r"(\d+(?:\.\d+)?)(\D*)", text)
    if match is None or match[2] not in units:
        raise argparse.ArgumentTypeError(f"give a value such as {examples}, not {text!r}")
    return float(match[1]) * units[match[2]]


def _resources(text: str) -> list[tuple[str, float]]:
    return [(name, _quantity(value, _AMOUNT_PER_UNIT, "2, 0.5 or 8Gi")) for name, value in _pairs(text)]


def _memory_bytes(text: str) -> int:
    if text.isdecimal():
        raise argparse.ArgumentTypeError(f"give a unit, such as 500Mi or 2Gi: Celery's {text} is {text}Ki")
    units = {unit + suffix: amount for unit, amount in _AMOUNT_PER_UNIT.items() if unit for suffix in ("", "B")}
    size_bytes = int(_quantity(text, units, "500Mi or 2Gi"))
    if size_bytes == 0:
        raise argparse.ArgumentTypeError("give a size above 0, or leave the option out for no limit")
    return size_bytes


def _seconds(text: str) -> float:
    return _quantity(text, _SECONDS_PER_UNIT, "500ms, 30s or 2h")


def _addresses(text: str) -> list[str]:
    addresses = _list(text)
    for address in addresses:
        match = re.fullmatch(r"(?:[\w.-]+|\[[\w:.%]+\]):(\d+)", address)
        if match is None or not 0 < int(match[1]) < 65_536:
            raise argparse.ArgumentTypeError(
                f"a worker needs a coordinator's gRPC address as host:port, such as 127.0.0.1:7401, not {address!r}"
            )
    return addresses


def _token(text: str) -> str:
    if not re.fullmatch(r"[!-~]+", text.strip()):
        raise argparse.ArgumentTypeError("a token is one word that begins with synod_: copy it again")
    return text.strip()
