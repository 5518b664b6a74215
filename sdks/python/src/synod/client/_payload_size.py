"""The cluster's limit on payloads, for code that has to apply it without a cluster."""

from typing import Any

_MAX_PAYLOAD_BYTES = 256 * 1024


def payload_size_problem(job: Any) -> str | None:
    """Describes the first payload that is too large in a valid job, its steps or its `on_failure` job."""
    spec = getattr(job, "spec", job)
    call = spec.get("handler") or {}
    if (size_bytes := len(call.get("payload") or b"")) > _MAX_PAYLOAD_BYTES:
        return (
            f"the payload for {call.get('handler')} has {size_bytes} bytes, more than {_MAX_PAYLOAD_BYTES}: "
            "store the data and pass its id"
        )
    steps = (spec.get("workflow") or {}).get("steps") or ()
    for inner in (spec.get("on_failure"), *(step.get("job") for step in steps)):
        if inner and (problem := payload_size_problem(inner)):
            return problem
    return None
