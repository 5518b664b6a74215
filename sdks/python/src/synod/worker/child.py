"""Assembles a child from the core, the safeguards and the Celery integration.

Usage: synod_launcher.py synod.worker.child WORK_FD STOP_FD SHARED_FD
"""

from collections.abc import Collection, Sequence

import synod_launcher
from synod.tasks import import_handlers
from synod.worker.core.child.application import Application
from synod.worker.core.child.main import main as run_child
from synod.worker.core.child.process import Process
from synod.worker.core.messages import Load
from synod.worker.core.safeguard import ChildSafeguard
from synod.worker.safeguards._ownership.patches import track_work
from synod.worker.safeguards.background_work.in_child import BackgroundWork
from synod.worker.safeguards.environment.in_child import Environment
from synod.worker.safeguards.error_classes.in_child import ErrorClasses
from synod.worker.safeguards.extra_slots.in_child import WaitReports
from synod.worker.safeguards.held_up_waits.in_child import HeldUpWaits
from synod.worker.safeguards.interruptions.in_child import InterruptedPrograms
from synod.worker.safeguards.leftovers.in_child import Leftovers
from synod.worker.safeguards.log_records.in_child import LogRecords
from synod.worker.safeguards.process_state.in_child import ProcessState
from synod.worker.safeguards.timeout_errors.in_child import IgnoredSoftTimeouts, TimeoutErrors
from synod.worker.safeguards.unawaited_steps.in_child import UnawaitedSteps


def create_safeguards(process: Process, disabled: Collection[str]) -> list[ChildSafeguard]:
    """The core calls the safeguards in the order of the list."""
    safeguards: list[ChildSafeguard] = []
    if users := [
        kind for kind in (InterruptedPrograms, Leftovers, BackgroundWork, Environment) if kind.name not in disabled
    ]:
        tracker = track_work(process)
        # The tracker comes after its users, because it forgets an attempt that has ended.
        safeguards += [*(kind(process, tracker) for kind in users), tracker]
    # `ProcessState` comes after `InterruptedPrograms`, which looks for the signal handlers that an attempt has set.
    others = (LogRecords, ProcessState, WaitReports, TimeoutErrors)
    safeguards += [kind(process) for kind in others if kind.name not in disabled]
    safeguards += [kind() for kind in (ErrorClasses, HeldUpWaits, UnawaitedSteps) if kind.name not in disabled]
    if TimeoutErrors.name in disabled:
        safeguards.append(IgnoredSoftTimeouts(process))
    return safeguards


def load_application(load: Load, process: Process) -> Application:
    if not load.celery:
        return Application(load, process, import_handlers(load.modules))
    with synod_launcher.libraries_first():
        from synod.celery._worker import CeleryApplication

    return CeleryApplication(load, process)


def main(arguments: Sequence[str]) -> None:
    work_fd, stop_fd, shared_fd = map(int, arguments)
    run_child(work_fd, stop_fd, shared_fd, create_safeguards, load_application)
