"""Reads the saved output of `celery inspect revoked`."""

import codecs
import json
import re
import uuid

import click

from synod.celery._move.errors import MoveError

_ADVICE = "Save the output of `celery inspect revoked` while the workers on Redis still run"
_NOT_IDS = "has a reply that is not a list of task ids"
_NODE_LINE = re.compile(r"(?:->)?\s*\S.*: (OK|ERROR)")
_TOTAL_LINE = re.compile(r"(\d+) nodes? online\.")


def revoked_ids_in(saved: bytes, name: str) -> set[str]:
    """Takes text or JSON, also of several runs. Raises MoveError unless it has a worker's complete reply."""
    lines = [line.strip() for line in click.unstyle(_decode(saved)).splitlines()]
    if any("No nodes replied" in line for line in lines):
        raise MoveError(f"{name} says that no worker has replied, so it doesn't show what is revoked. {_ADVICE}.")
    try:
        replies = [*_json_replies("\n".join(lines)), *_text_replies(lines)]
    except ValueError as error:
        raise MoveError(f"{name} {error}. {_ADVICE}.") from None
    if not replies:
        raise MoveError(f"{name} has no worker's reply. {_ADVICE}.")
    return {task_id for reply in replies for task_id in reply}


def _decode(saved: bytes) -> str:
    """Windows PowerShell writes UTF-16."""
    if saved.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        encoding = "utf-16"
    elif b"\0" in saved[:2]:
        encoding = "utf-16-be" if saved[0] == 0 else "utf-16-le"
    else:
        encoding = "utf-8-sig"
    return saved.decode(encoding, errors="replace")


def _json_replies(text: str) -> list[list[str]]:
    """An application may print lines of its own around the reply, even in JSON. A reply's keys are node names."""
    replies = []
    for start in re.finditer(r'^\{\s*"[^"]*@[^"]*":\s*[\[{]', text, re.MULTILINE):
        try:
            by_node, _end = json.JSONDecoder().raw_decode(text, start.start())
        except ValueError:
            raise ValueError("is cut off") from None
        for reply in by_node.values():
            if not isinstance(reply, list):
                raise ValueError(_NOT_IDS)
            replies.append([_id_in_json(item) for item in reply])
    return replies


def _id_in_json(item: object) -> str:
    match item:
        case str() | int():
            return str(item)
        case {"__type__": "uuid", "__value__": {"hex": str(digits)}}:
            return str(uuid.UUID(digits))
    raise ValueError(_NOT_IDS)


def _text_replies(lines: list[str]) -> list[list[str]]:
    replies: list[list[str]] = []
    has_arrows = False
    counted = 0
    expects_ids = False
    for line in lines:
        if line.startswith("* ") and replies:
            if line.startswith("* {"):
                raise ValueError(_NOT_IDS)
            replies[-1].append(line[2:])
            expects_ids = False
        elif line == "- empty -":
            expects_ids = False
        elif "@" in line and (node := _NODE_LINE.fullmatch(line)):
            if node[1] == "ERROR" or expects_ids:
                raise ValueError(_NOT_IDS)
            replies.append([])
            has_arrows |= line.startswith("->")
            expects_ids = True
        elif total := _TOTAL_LINE.fullmatch(line):
            counted += int(total[1])
    if expects_ids:
        raise ValueError(_NOT_IDS)
    # With --quiet, Celery prints neither arrows nor the number of nodes. It counts nodes of the same name as one.
    if (has_arrows and not counted) or counted > len(replies):
        raise ValueError("is cut off")
    return replies
