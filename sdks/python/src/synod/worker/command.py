"""Runs the command `python -m synod worker`."""

import asyncio
import json
import logging
import os
import signal
import sys
import traceback
from collections.abc import Sequence
from contextlib import suppress
from typing import NoReturn

import synod_launcher
from synod.worker.core.errors import WorkerError
from synod.worker.core.options import WorkerOptions
from synod.worker.core.output.own_output import OwnOutput
from synod.worker.core.system import host
from synod.worker.core.system.process_tree import STOP_SIGNALS
from synod.worker.options import parse_options

_logger = logging.getLogger("synod.worker")

_OPTIONS_VARIABLE = "SYNOD_PARSED_WORKER_OPTIONS"


def main(arguments: Sequence[str]) -> int:
    """Returns the exit status: 0 after a drain, and 1 after an error. Invalid options exit with 2."""
    parsed = os.environ.pop(_OPTIONS_VARIABLE, None)
    return run(WorkerOptions(**json.loads(parsed)) if parsed else parse_options(arguments, os.environ))


def replace_process(options: WorkerOptions) -> None:
    """Runs the worker in a new interpreter with this process's id, which frees the application that it has loaded."""
    signal.pthread_sigmask(signal.SIG_BLOCK, STOP_SIGNALS)
    os.environ[_OPTIONS_VARIABLE] = json.dumps(vars(options))
    # The arguments only keep the process recognizable, for example for a health check with pgrep.
    replace_with_supervisor(sys.argv)


def replace_with_supervisor(arguments: Sequence[str]) -> NoReturn:
    """Calls `main` in a new interpreter with this process's id."""
    sys.stdout.flush()
    os.execve(sys.executable, synod_launcher.command(__name__, *arguments), synod_launcher.environment())


def run(options: WorkerOptions) -> int:
    """Runs a worker until it stops, and returns the exit status. Its children get this process's environment."""
    # A request to stop waits until the supervisor can handle it.
    signal.pthread_sigmask(signal.SIG_BLOCK, STOP_SIGNALS)
    output = OwnOutput()
    _log_to(output, options.log_level)
    if host.weaker_guarantees:
        _logger.warning("Some guarantees are weaker here than on Linux. %s", " ".join(host.weaker_guarantees))
    _raise_open_file_limit()

    # grpc reads these variables when it is imported. The supervisor only spawns, so it needs no fork handlers.
    child_environment = synod_launcher.environment()
    os.environ["GRPC_ENABLE_FORK_SUPPORT"] = "0"
    os.environ.setdefault("GRPC_VERBOSITY", "NONE")
    with synod_launcher.libraries_first():
        from synod.worker.supervisor import supervise

    restarts = False
    try:
        restarts = asyncio.run(supervise(options, child_environment, output))
    except WorkerError as error:
        output.write_last_words(str(error))
        return 1
    except Exception:
        # Python itself would print the traceback with a blocking write, and never exit if nobody reads it.
        output.write_last_words(traceback.format_exc().rstrip())
        return 1
    finally:
        if options.remove_at_exit and not restarts:
            with suppress(OSError):
                os.unlink(options.remove_at_exit)
        output.finish()
    if restarts:
        os.execve(sys.executable, [sys.executable, *sys.orig_argv[1:]], child_environment)
    return 0


def _log_to(output: OwnOutput, level: str) -> None:
    """Under `manage.py`, the root logger has the application's handlers, which could block the supervisor."""
    logging.basicConfig(handlers=[output])
    _logger.handlers = [output]
    _logger.propagate = False
    _logger.disabled = False
    _logger.setLevel(level)


def _raise_open_file_limit() -> None:
    """Each child costs the supervisor six descriptors, and the usual soft limit is 1,024, or 256 on macOS."""
    import resource

    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    # macOS may refuse more than 10,240, even if the hard limit is infinite.
    for wanted in (65_536, 10_240):
        with suppress(ValueError, OSError):
            resource.setrlimit(resource.RLIMIT_NOFILE, (max(soft, min(hard, wanted)), hard))
            return
