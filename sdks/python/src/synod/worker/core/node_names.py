"""The node names of Celery's workers.

A worker needs its name before it imports the application, when the cluster may be unreachable. The cluster also lists
a killed worker for some seconds, whose successor should get the same name. So the workers of a host share their names
out by locks, which end with their processes.
"""

import hashlib
import itertools
import logging
import os
import socket
from collections.abc import Sequence

from synod.worker.core.system import host

NODE_NAME_LABEL = "celery.node"
"""The label by which a worker tells remote commands its node name."""
PREFIX_LABEL = "celery.prefix"
"""The label with a worker's queue prefix. Each prefix has its own node names."""

_logger = logging.getLogger("synod.worker")


def claim_default_name(addresses: Sequence[str], prefix: str | None) -> str:
    """Returns the first free one of celery@HOST, celery2@HOST and so on, and keeps it until this process ends."""
    names = (f"celery{number if number > 1 else ''}@{socket.gethostname()}" for number in itertools.count(1))
    return next(name for name in names if claim_name(name, addresses, prefix))


def claim_name(name: str, addresses: Sequence[str], prefix: str | None) -> bool:
    """Returns False if another worker of this host has the name, the same queue prefix and a common coordinator."""
    held: list[int] = []
    scoped_name = f"{prefix} {name}" if prefix else name
    # With a fixed order, one of two workers that start together gets all of its locks.
    for address in sorted({address.replace("localhost:", "127.0.0.1:") for address in addresses}):
        digest = hashlib.sha256(f"{scoped_name} {address}".encode()).hexdigest()
        try:
            lock = host.lock_name(f"synod-node-{digest}")
        except OSError as error:
            _logger.warning("Can't check whether another worker of this host is named %s: %s", name, error)
            return True
        if lock is None:
            for fd in held:
                os.close(fd)
            return False
        held.append(lock)
    return True
