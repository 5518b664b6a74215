"""The attempt's log names the steps that have held up a wait for a long time.

A step that awaits the wait never ends, but it looks the same as a slow step, so the job doesn't fail.
"""

from collections.abc import Sequence

_MAX_NAMED_STEPS = 5


def describe_held_up_wait(name: str, steps: Sequence[str], seconds: float) -> str:
    listed = ", ".join(map(repr, steps[:_MAX_NAMED_STEPS]))
    others = f" and {len(steps) - _MAX_NAMED_STEPS} more" if len(steps) > _MAX_NAMED_STEPS else ""
    return (
        f"the wait {name!r} has been held up for {seconds:g} s by the running "
        f"{'step' if len(steps) == 1 else 'steps'} {listed}{others}. The handler gets a wait's outcome when a "
        "step ends or none runs, so a step must not await a wait: it would never end. A step that is only slow "
        "needs no change (safeguard held-up-waits)"
    )
