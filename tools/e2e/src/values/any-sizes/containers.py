"""The Python form of containers.ts. A worker imports the handlers.

As a program, it takes the name of a container and the recipes as JSON, and prints the hashes of what has arrived.
"""

import hashlib
import json
import sys
from collections.abc import Callable
from datetime import timedelta
from functools import partial
from typing import Any

import synod

Recipe = tuple[str, int]

QUEUE = "python"
MOMENT = timedelta(milliseconds=1)


def text_of(recipe: Recipe) -> str:
    label, size_bytes = recipe
    return hashlib.shake_256(label.encode()).hexdigest(size_bytes // 2)[: size_bytes - 2]


def hash_of(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


@synod.handler("py-hash", queue=QUEUE)
def hash_payload(text: str) -> str:
    return hash_of(text)


@synod.handler("py-create", queue=QUEUE)
def create(recipe: Recipe) -> str:
    return text_of(recipe)


@synod.handler("py-create-item", queue=QUEUE)
def create_item(recipes: list[Recipe], context: synod.Context) -> str:
    return text_of(recipes[int(context.item or "")])


@synod.handler("py-collect", queue=QUEUE)
def collect(payload: dict[str, Any], context: synod.Context) -> list[str]:
    values: list[str] = []
    for name in payload["names"]:
        result = context.results[name]
        values.extend([result] if isinstance(result, str) else result)
    return [hash_of(value) for value in values] if payload["needs_hashing"] else values


@synod.handler("py-call-with-payloads", queue=QUEUE)
def call_with_payloads(recipes: list[Recipe], context: synod.Context) -> list[str]:
    return context.call_all("all", hash_jobs(recipes))


@synod.handler("py-call-for-results", queue=QUEUE)
def call_for_results(recipes: list[Recipe], context: synod.Context) -> list[str]:
    return [hash_of(text) for text in context.call_all("all", map(create.job, recipes))]


@synod.handler("py-run-steps", queue=QUEUE)
def run_steps(recipes: list[Recipe], context: synod.Context) -> list[str]:
    hashes = [hash_of(context.step(f"step{index}", partial(text_of, recipe))) for index, recipe in enumerate(recipes)]
    context.sleep("replay", MOMENT)
    return hashes


@synod.handler("py-read-messages", queue=QUEUE)
def read_messages(payload: dict[str, int], context: synod.Context) -> list[str]:
    context.wait_for_signal("sent")
    hashes: list[str] = []
    for index in range(payload["receives"]):
        messages = context.receive(f"step{index}", max=payload["max"], timeout=timedelta(0))
        hashes.extend(hash_of(message.data) for message in messages)
    context.sleep("replay", MOMENT)
    return hashes


@synod.handler("py-chat", queue=QUEUE)
def chat(turns: int, context: synod.Context) -> list[str]:
    hashes = []
    for turn in range(turns):
        [question] = context.receive(f"question{turn}")
        answer = context.step(f"answer{turn}", question.data.upper)
        hashes.append(hash_of(answer.lower()))
    context.sleep("replay", MOMENT)
    return hashes


def hash_jobs(recipes: list[Recipe]) -> list[Any]:
    return [hash_payload.job(text_of(recipe)) for recipe in recipes]


def run_container(client: synod.Client, container: str, recipes: list[Recipe]) -> Any:
    def run_batch() -> list[Any]:
        submit = partial(client.submit_many, hash_jobs(recipes), idempotency_key=hash_of(json.dumps(recipes)))
        submit()
        # The repetition is refused unless it stores the same payloads.
        return [client.result(job_id) for job_id in submit()]

    def run_workflow(jobs: list[Any], *, needs_hashing: bool, **options: Any) -> Any:
        names = [f"step{index}" for index in range(len(jobs))]
        workflow = synod.Workflow()
        for name, job in zip(names, jobs, strict=True):
            workflow = workflow.step(name, job, **options)
        last = collect.job({"names": names, "needs_hashing": needs_hashing})
        return client.run(workflow.step("last", last, needs=names))["last"]

    def send_all(job: Any) -> str:
        job_id: str = client.submit(job)
        for recipe in recipes:
            client.send(job_id, "text", text_of(recipe))
        return job_id

    def send_and_read(most: int) -> Any:
        job_id = send_all(read_messages.job({"receives": len(recipes) // most, "max": most}))
        client.signal(f"{job_id}.sent")
        return client.result(job_id)

    indexes = list(range(len(recipes)))
    containers: dict[str, Callable[[], Any]] = {
        "batch payloads": run_batch,
        "workflow payloads": lambda: run_workflow(hash_jobs(recipes), needs_hashing=False),
        "workflow results": lambda: run_workflow([create.job(recipe) for recipe in recipes], needs_hashing=True),
        "item results": lambda: run_workflow([create_item.job(recipes)], needs_hashing=True, for_each=indexes),
        "call payloads": lambda: client.run(call_with_payloads.job(recipes)),
        "call results": lambda: client.run(call_for_results.job(recipes)),
        "durable step results": lambda: client.run(run_steps.job(recipes)),
        "queued messages": lambda: send_and_read(1),
        "digest messages": lambda: send_and_read(len(recipes)),
        "chat messages": lambda: client.result(send_all(chat.job(len(recipes)))),
    }
    return containers[container]()


if __name__ == "__main__":
    given = [(label, size_bytes) for label, size_bytes in json.load(sys.stdin)]
    with synod.Client() as own_client:
        json.dump(run_container(own_client, sys.argv[1], given), sys.stdout)
