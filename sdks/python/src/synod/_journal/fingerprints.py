"""Recognizes the jobs of a call in a replay, whose list may be in another order.

The first half of a fingerprint stands for the handler and the payload, and the second half for the other options.
"""

import base64
import hashlib
import json
from collections import defaultdict, deque
from collections.abc import Mapping, Sequence
from typing import Any

_HALF_CHARACTERS = 12


def of_spec(spec: Mapping[str, Any]) -> str:
    """Takes a handler job as the client's `encode` returns it. A description doesn't count."""
    call = spec["handler"]
    options = {**spec, "handler": None}
    options.pop("description", None)
    return _hash([call.get("handler"), _payload_of(call)]) + _hash(options)


def _payload_of(call: Mapping[str, Any]) -> object:
    ref = call.get("payloadRef")
    if isinstance(ref, dict):
        return {"sha256": ref.get("sha256")}
    data = base64.b64decode(call.get("payload", "")) if ref is None else ref.data
    try:
        return {"json": json.loads(data)}
    except (ValueError, RecursionError):
        return {"base64": base64.b64encode(data).decode()}


class NewJob(Exception):
    """A present job matches no stored job, and the stored job at its index belongs to another."""

    def __init__(self, index: int) -> None:
        self.index = index


def match(stored: Sequence[str], present: Sequence[str]) -> tuple[list[int], int]:
    """Returns the index of the present job for each stored one, and how many pairs differ. Raises NewJob."""
    pairs: dict[int, int] = {}
    # Equal jobs are paired first, then those that differ only in options, each time in order.
    for length in (2 * _HALF_CHARACTERS, _HALF_CHARACTERS):
        unpaired: dict[str, deque[int]] = defaultdict(deque)
        taken = set(pairs.values())
        for index, fingerprint in enumerate(present):
            if index not in taken:
                unpaired[fingerprint[:length]].append(index)
        for position, fingerprint in enumerate(stored):
            if position not in pairs and (candidates := unpaired[fingerprint[:length]]):
                pairs[position] = candidates.popleft()
    # The rest are matched by position.
    for index in sorted(set(range(len(present))) - set(pairs.values())):
        if index in pairs:
            raise NewJob(index)
        pairs[index] = index
    changed = sum(stored[old] != present[new] for old, new in pairs.items())
    return [pairs[position] for position in range(len(stored))], changed


def _hash(value: object) -> str:
    # Only the large payload of an `on_failure` job has no JSON form, and the cluster refuses that option in a call.
    digest = hashlib.sha256(json.dumps(value, sort_keys=True, default=repr).encode()).digest()
    return base64.urlsafe_b64encode(digest).decode()[:_HALF_CHARACTERS]
