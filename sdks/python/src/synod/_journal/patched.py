"""`patched`, which tells the jobs that have passed a place under older code from all others."""

from synod._journal import limits
from synod._journal.journal import Journal
from synod._journal.running_steps import RunningStep
from synod._journal.runtimes import Runtime


async def patched(name: str, journal: Journal, runtime: Runtime) -> bool:
    journal.check_call(f"patched({name!r})")
    if problem := limits.name_problem(name, "patch"):
        raise journal.fail(problem)
    if name in journal.store.patches:
        journal.patches.unasked.discard(name)
        return journal.store.patches[name]
    is_patched, write = journal.decide_patch(name)
    if write is not None:
        # A wait in another task must count as raced, or its entry would let older code go on from this patch.
        running = RunningStep(name, runtime.loop, is_start=True)
        journal.steps.add(running)
        try:
            await journal.accepted(write, runtime)
        finally:
            journal.steps.end(running)
    return is_patched
