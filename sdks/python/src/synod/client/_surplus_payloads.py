"""Moves payloads to the value store that are small enough by themselves, but too large together.

Only a coordinator knows exactly what jobs take, with their defaults and with what steps inherit or share. So a request
is first sent as it is, and its payloads are moved only if it doesn't fit. All specs here are results of `encode`.
"""

import base64
from collections.abc import Sequence
from typing import Any

from synod._step_jobs import step_jobs
from synod._value_limits import MAX_INLINE_PAYLOAD_BYTES
from synod.client._large_payloads import LargePayload
from synod.errors import SynodError

Specs = Sequence[dict[str, Any] | None]

MAX_REQUEST_BYTES = 8 * 1024 * 1024

_INLINE_BUDGETS_BYTES = (2 * 1024 * 1024, MAX_INLINE_PAYLOAD_BYTES, 0)
"""How many bytes of payloads stay inline after each refusal.

A request that is repeated with an idempotency key must be equal to the first, so these numbers must not change, and the
TypeScript library has the same.
"""

_ALWAYS_INLINE_BYTES = 64
"""The reference to a payload of this size would be no smaller."""


def pick_surplus(sizes: Sequence[int]) -> list[int]:
    """Return the indexes of the payloads to store, largest first, so that the others fit the next smaller budget."""
    inline_bytes = sum(sizes)
    budget_bytes = next((budget for budget in _INLINE_BUDGETS_BYTES if budget < inline_bytes), 0)
    picked = []
    for index in sorted(range(len(sizes)), key=lambda index: -sizes[index]):
        if inline_bytes <= budget_bytes:
            break
        picked.append(index)
        inline_bytes -= sizes[index]
    return picked


def detach_surplus(specs: Specs) -> bool:
    """Make specs smaller in place. Return False if only secret and tiny payloads are left."""
    tasks = _movable_tasks(specs)
    for index in pick_surplus([_payload_bytes(task) for task in tasks]):
        tasks[index]["payloadRef"] = LargePayload(base64.b64decode(tasks[index].pop("payload")), is_surplus=True)
    return bool(tasks)


def detach_unsendable(specs: Specs) -> None:
    """Detach the surplus of specs that no request could hold, which saves writing them for a certain refusal."""
    if sum(map(_payload_bytes, _movable_tasks(specs))) > MAX_REQUEST_BYTES:
        detach_surplus(specs)


def is_size_refusal(error: SynodError) -> bool:
    if error.reason in ("MESSAGE_TOO_LARGE", "REQUEST_TOO_LARGE"):
        return True
    return any(violation.reason == "JOBS_TOO_LARGE" for violation in error.violations)


def _movable_tasks(specs: Specs) -> list[dict[str, Any]]:
    tasks = []
    # The list grows by the nested specs.
    pending = list(specs)
    for spec in pending:
        if spec is None:
            continue
        pending.append(spec.get("onFailure"))
        if "workflow" in spec:
            pending.extend(step_jobs(spec))
        task = spec.get("handler", {})
        if _payload_bytes(task) > _ALWAYS_INLINE_BYTES and not task.get("secretPayload") and "payloadRef" not in task:
            tasks.append(task)
    return tasks


def _payload_bytes(task: dict[str, Any]) -> int:
    text: str = task.get("payload", "")
    return len(text) // 4 * 3 - text[-2:].count("=")
