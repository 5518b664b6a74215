"""Compares the client's methods with those of the TypeScript library, so that a difference is always a decision."""

import re
from pathlib import Path

import pytest

import synod

TYPESCRIPT_SOURCES = Path(__file__).resolve().parents[3] / "libs/client/src"

RENAMED = {
    "submitBatch": "submit_many",
    "watchEvents": "events",
    "bulk.cancel": "cancel_many",
    "bulk.change": "change_many",
    "bulk.count": "count",
    "bulk.delete": "delete_many",
    "bulk.retry": "retry_many",
    "bulk.stats": "stats",
}

LEFT_OUT = {
    "Operators do this with the `synod` command": [
        "access.*",
        "backup",
        "bundles.download",
        "inviteMember",
        "releaseCluster",
        "removeMember",
        "setBacklogBudget",
        "setWorkerScheduling",
        "showPlacement",
        "simulatePlacement",
        "transferLeadership",
    ],
    "`definitions` sets them, and the `synod` command inspects them": ["notifications.*", "workdays.*"],
    "It needs a gRPC stream, and `submit_many` does its job": ["submitter"],
    "`upload_files` builds the archive": ["bundles.upload"],
    "It serves the console, and `schedules.preview` gives a schedule's times": ["schedules.calendar"],
    "Only the BullMQ backend uses them": ["bullmqReads.*"],
}
"""What Python lacks on purpose, by reason."""


def body_of(class_name: str) -> str:
    for path in TYPESCRIPT_SOURCES.rglob("*.ts"):
        if match := re.search(rf"^export class {class_name}\b.*?^}}", path.read_text(encoding="utf-8"), re.M | re.S):
            return match[0]
    raise LookupError(f"there is no class {class_name} in {TYPESCRIPT_SOURCES}")


def methods_of(class_name: str) -> set[str]:
    """Returns the public methods of a TypeScript class and of its public fields, such as `queues.pause`."""
    body = body_of(class_name)
    methods = set(re.findall(r"^  (?:async )?\*?(\w+)[(<]", body, re.M)) - {"constructor"}
    for field, field_class in re.findall(r"^  readonly (\w+): (\w+);", body, re.M):
        methods |= {f"{field}.{method}" for method in methods_of(field_class)}
    return methods


def has_method(client: object, typescript_name: str) -> bool:
    snake_case = re.sub(r"[A-Z]", lambda letter: f"_{letter[0].lower()}", typescript_name)
    path = RENAMED.get(typescript_name, snake_case)
    if isinstance(client, synod.AsyncClient) and path == "close":
        path = "aclose"
    for name in path.split("."):
        client = getattr(client, name, None)
    return callable(client)


@pytest.mark.parametrize("client_class", [synod.Client, synod.AsyncClient])
def test_python_lacks_only_the_methods_that_are_left_out_on_purpose(client_class: type) -> None:
    client = client_class("127.0.0.1:7401")
    left_out = {name for names in LEFT_OUT.values() for name in names}
    missing = {name for name in methods_of("SynodClient") if not has_method(client, name)}
    assert {whole if (whole := re.sub(r"\..*", ".*", name)) in left_out else name for name in missing} == left_out
