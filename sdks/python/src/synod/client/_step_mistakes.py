"""Refuses the steps that a job file would be refused for. Job files have these rules in `libs/wire/src/mistakes`.

Only `Workflow` does so, because a plain spec is also the form in which a stored job is submitted again.
"""

import re
from collections.abc import Collection, Iterator, Mapping
from typing import Any, Literal, TypeAlias

from synod.client._compared_paths import compared_path_problem
from synod.client._shell_lines import ignores_failed_lines
from synod.errors import InvalidArgumentError
from synod.models import Step

IgnoredKey: TypeAlias = Literal["exec", "retry", "needs", "when", "for_each", "with_"]

_Steps: TypeAlias = Mapping[str, Step]
_Mistakes: TypeAlias = Iterator[tuple[IgnoredKey, str]]

_MAX_ITEMS = 10_000
_MAX_SHOWN_STEPS = 5
_MUST_SUCCEED = ("succeeded", "ran")
#: Matches a quoted text, to skip it, or the left side of a comparison, whose first name is captured.
_QUOTED_OR_PATH = re.compile(r""""[^"]*"|'[^']*'|(?<![^\s(])([\w-]+)[^\s=!<>]*\s*(?:!=|[=<>])""")


def refuse_mistakes(steps: _Steps, ignored: Mapping[str, Collection[IgnoredKey]], on_failure: object) -> None:
    """Raise for the first step that would certainly lose work, or do it wrongly. `ignored` has keys by step."""
    for name, step in steps.items():
        if overtaken := _steps_overtaken_by(step, steps):
            instead = f"add needs={overtaken!r} to run it last, or needs=[] to run it first"
            problem = f"of {name!r} is missing, so the step runs first although it has always: {instead}"
            raise InvalidArgumentError.for_field("needs", problem)
        if "when" not in ignored.get(name, ()) and (compared := compared_path_problem(name, steps)):
            raise InvalidArgumentError.for_field("when", f"of {name!r} {compared}")
        for key, text in (*_job_mistakes(step["job"]), *_order_mistakes(step, steps)):
            if key not in ignored.get(name, ()):
                problem = f"of {name!r} {text}. If it is meant as it stands, give the step ignore=[{key!r}]"
                raise InvalidArgumentError.for_field(key, problem)
    for key, text in _job_mistakes(on_failure):
        raise InvalidArgumentError.for_field(f"on_failure.{key}", text)


def _job_mistakes(job: object) -> _Mistakes:
    if not isinstance(job, Mapping):
        return
    args = _field(job, "exec", "args")
    if isinstance(args, list | tuple) and ignores_failed_lines(str(job["exec"].get("command")), list(map(str, args))):
        instead = 'give the text as "script", or begin with set -e to stop there, or with set +e to go on'
        yield "exec", f"gives a shell several lines, which goes on after a line fails: {instead}"
    if _field(job, "retry", "max_attempts") == 0:
        yield "retry", "has max_attempts 0, which means 3 tries: write 1 for no retry, or 3"
    yield from _job_mistakes(job.get("on_failure"))


def _order_mistakes(step: Step, steps: _Steps) -> _Mistakes:
    needs = step.get("needs", {})
    # An allowed failure cancels nothing.
    failing = [name for name, end in needs.items() if end == "failed" and not _field(steps, name, "allow_failure")]
    for failed in failing:
        for name, end in needs.items():
            if end in _MUST_SUCCEED and _field(steps, name, "needs", failed) in _MUST_SUCCEED:
                yield "needs", f"is never met, because a failure of {failed!r} cancels {name!r}: let it be 'finished'"
    for key, name in _reads_of(step):
        # The other side of an `or` may still let the step run.
        if name in failing and not (key == "when" and re.search(r"\bor\b", step["when"])):
            yield "needs", f"asks {name!r} to fail, but a failed step has no result to read: remove one of the two"
        array = _field(steps, name, "job", "array")
        size = array.get("size") if isinstance(array, Mapping) else array
        if isinstance(size, int) and size > _MAX_ITEMS:
            problem = f"an array of more than {_MAX_ITEMS:,} tasks collects none: use fewer tasks, or a store"
            yield key, f"reads the results of {name!r}, but {problem}"


def _steps_overtaken_by(step: Step, steps: _Steps) -> list[str]:
    """For a step with `always` and no `needs`, return the last of the steps that don't wait for it."""
    if not step.get("always") or "needs" in step or _needed_by(step, steps):
        return []
    needs = {name: _needed_by(other, steps) for name, other in steps.items()}
    later = {step["name"]}
    while found := {name for name, needed in needs.items() if needed & later} - later:
        later |= found
    overtaken = [name for name, other in steps.items() if not other.get("always") and name not in later]
    awaited = {needed for name in overtaken for needed in needs[name]}
    last = [name for name in overtaken if name not in awaited]
    return [*last[:_MAX_SHOWN_STEPS], "…"] if len(last) > _MAX_SHOWN_STEPS else last


def _needed_by(step: Step, steps: _Steps) -> set[str]:
    """A step also needs those whose results it reads."""
    return {*step.get("needs", ()), *(name for _, name in _reads_of(step))} & steps.keys()


def _reads_of(step: Step) -> Iterator[tuple[IgnoredKey, str]]:
    """Yield the first name of each path that a step reads, with the option that has the path."""
    if isinstance(when := step.get("when"), str):
        for name in _QUOTED_OR_PATH.findall(when):
            yield "when", name
    if "for_each" in step:
        yield "for_each", step["for_each"].partition(".")[0]
    for path in (_field(step, "job", "workflow", "param_paths") or {}).values():
        yield "with_", str(path).partition(".")[0]


def _field(value: object, *path: str) -> Any:
    """Return a nested field, or None. Values of a wrong type are reported later, when the spec is encoded."""
    for name in path:
        value = value.get(name) if isinstance(value, Mapping) else None
    return value
