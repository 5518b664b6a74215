"""Runs 1,000 short tasks for each line that it reads, in the way that the line names."""

import sys

import synod
from breadth_tasks import increment

COUNT = 1_000
client = synod.Client()


def run_plain_jobs() -> None:
    job_ids = client.submit_many([increment.job(number) for number in range(COUNT)])
    assert client.result(job_ids[-1]) == COUNT


def run_group() -> None:
    job_id = synod.group(increment.job(number) for number in range(COUNT)).delay()
    assert client.result(job_id) == list(range(1, COUNT + 1))


def run_fan_out() -> None:
    workflow = synod.Workflow().step("first", increment.job(0))
    for number in range(1, COUNT):
        workflow = workflow.step(f"step-{number}", increment.job(number), needs=["first"])
    assert client.wait(client.submit(workflow)).state == "succeeded"


COMMANDS = {"plain": run_plain_jobs, "group": run_group, "fan-out": run_fan_out}

for line in sys.stdin:
    COMMANDS[line.strip()]()
    print("done", flush=True)
