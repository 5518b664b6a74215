"""The tasks of the Python worker that runs in a guest."""

import subprocess

import synod

# systemd links a unit in this folder for as long as the unit runs.
UNTIL_AGENT_HAS_STOPPED = "while [ -L /run/systemd/units/invocation:synod-worker-agent.service ]; do sleep 1; done"


@synod.task
def outlast_agent() -> None:
    """Runs a program that ends only during the host's shutdown. Fails if that program gets a signal."""
    subprocess.run(["sh", "-c", f"echo started; {UNTIL_AGENT_HAS_STOPPED}"], check=True)


@synod.task
def allocate(mebibytes: int) -> int:
    return len(b"x" * (mebibytes << 20))
