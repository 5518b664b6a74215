"""Assembles the supervisor from the core and the safeguards. Importing this module imports grpc."""

from collections.abc import Mapping

from synod.worker.celery_supervisor import CelerySupervisor
from synod.worker.core.options import WorkerOptions
from synod.worker.core.output.own_output import OwnOutput
from synod.worker.core.safeguard import SupervisorSafeguard, Worker
from synod.worker.core.supervisor import Supervisor
from synod.worker.safeguards.environment.in_supervisor import EnvironmentWarnings
from synod.worker.safeguards.extra_slots.in_supervisor import WaitingHandlers
from synod.worker.safeguards.interruptions.in_supervisor import Interruptions


async def supervise(options: WorkerOptions, child_environment: Mapping[str, str], output: OwnOutput) -> bool:
    """Returns when the worker has drained, with True if it should start again. Raises `WorkerError`."""

    def create_safeguards(worker: Worker) -> list[SupervisorSafeguard]:
        safeguards = [EnvironmentWarnings(), WaitingHandlers(worker), Interruptions()]
        return [safeguard for safeguard in safeguards if safeguard.name not in options.disabled_safeguards]

    kind = CelerySupervisor if options.celery else Supervisor
    supervisor = kind(options, child_environment, output, create_safeguards)
    await supervisor.run()
    return supervisor.restarts
