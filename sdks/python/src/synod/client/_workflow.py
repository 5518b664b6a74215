"""Builds the spec of a workflow."""

from __future__ import annotations

import copy
from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import date, timedelta
from typing import Any, Literal, TypedDict, cast

from typing_extensions import Unpack

from synod._invocation.options import snapshot
from synod.client._encode import json_text
from synod.client._step_mistakes import IgnoredKey, refuse_mistakes
from synod.errors import InvalidArgumentError
from synod.models import HasSpec, JobSpec, Step, WaitTask, WorkflowOptions, WorkflowTask


class Constant(TypedDict):
    """A value under `with_` that is not a path."""

    value: str | int | float | bool | date


class Workflow:
    """A graph of jobs. Submit, run or schedule it like any job.

    ```python
    flow = (
        synod.Workflow(labels={"team": "data"})
        .step("extract", extract.job(source))
        .step("approve", synod.wait_for_signal(prompt="Load it?"), needs=["extract"])
        .step("load", {"exec": {"command": "./load.sh"}}, needs=["approve"])
    )
    ```

    The options are those of a job, and the environment that the steps' commands inherit. A workflow's result is a
    dict with the result of each step.
    """

    def __init__(self, **options: Unpack[WorkflowOptions]) -> None:
        self._options = snapshot(options)
        self._steps: dict[str, Step] = {}
        self._ignored: dict[str, Collection[IgnoredKey]] = {}
        self._without_needs: set[str] = set()

    def step(
        self,
        name: str,
        job: JobSpec | HasSpec,
        *,
        description: str | None = None,
        needs: Sequence[str] | Mapping[str, Literal["succeeded", "ran", "failed", "finished", "watched"]] | None = None,
        when: str | None = None,
        for_each: str | Iterable[object] | None = None,
        always: bool = False,
        allow_failure: bool = False,
        with_: Mapping[str, str | Constant] | None = None,
        result: str | None = None,
        max_running: int | None = None,
        ignore: Collection[IgnoredKey] = (),
    ) -> Workflow:
        """Add a step to this workflow, and return the workflow.

        Args:
            name: Up to 64 ASCII letters, digits, `_` and `-`.
            job: What the step runs. If it is another `Workflow`, the step gets a copy of it, and holds no worker.
            description: What the step is for, in any language. It becomes the description of the step's job.
            needs: The steps that must succeed first, or a dict with the outcome that each must have.
            when: A condition on earlier results, such as `extract.rows > 0`. If it is false, the step is skipped.
                The right side is a fixed value, and needs quotes if it looks like a path.
            for_each: Runs the job once for each item. Give the items, or the path of a list in an earlier result,
                such as `extract.files`. Items that aren't strings reach the job as JSON.
            always: Runs the step even after the workflow was cancelled or timed out. The steps that `needs` lists
                then only have to finish. Give it `needs`, or `needs=[]` if it is meant to run first.
            allow_failure: Lets the workflow go on and succeed although the step fails. If the step runs once for
                each item, this applies to each item: its result has None for those that failed, and later steps
                find how each ended in `context.results["NAME.outcomes"]`.
            with_: Gives a nested workflow's parameters their values. A `str` is a path into the step's item, a
                parameter of this workflow or an earlier result, such as `item.name`. A constant is `{"value": 3}`.
            result: The step of a nested workflow whose result and outputs this step returns.
            max_running: How many items of a nested workflow run at once.
            ignore: The options that are meant as they stand, although they would be refused as mistakes.
        """
        if name in self._steps:
            raise InvalidArgumentError.for_field("name", f"the workflow already has a step {name!r}")
        if isinstance(job, Workflow):
            job = job._as_step(with_ or {}, result, max_running)
        else:
            for option, value in {"with_": with_, "result": result, "max_running": max_running}.items():
                if value is not None:
                    problem = f"is only for a step that is a synod.Workflow: remove it from the step {name!r}"
                    raise InvalidArgumentError.for_field(option, problem)
        step: Step = {"name": name, "job": snapshot(job)}
        if isinstance(needs, Mapping):
            step["needs"] = dict(needs)
        else:
            names = [needs] if isinstance(needs, str) else needs or ()
            step["needs"] = dict.fromkeys(names, "finished" if always else "succeeded")
        if description is not None:
            step["description"] = description
        if when is not None:
            step["when"] = when
        if always:
            step["always"] = always
        if allow_failure:
            step["allow_failure"] = allow_failure
        if isinstance(for_each, str):
            step["for_each"] = for_each
        elif for_each is not None:
            step["items"] = [_item_text(item, name) for item in for_each]
            if not step["items"]:
                raise InvalidArgumentError.for_field("for_each", f"is empty: leave the step {name!r} out")
        self._steps[name] = step
        self._ignored[name] = snapshot(ignore)
        if needs is None:
            self._without_needs.add(name)
        return self

    def _as_step(self, sources: Mapping[str, str | Constant], result: str | None, max_running: int | None) -> Workflow:
        """Return a copy with these options, which steps that are added later don't change."""
        options: dict[str, Any] = {**self._options}
        paths = dict(options.get("param_paths") or {})
        values = dict(options.get("param_values") or {})
        for name, source in sources.items():
            paths.pop(name, None)
            values.pop(name, None)
            if isinstance(source, str):
                paths[name] = source
            elif isinstance(source, Mapping) and source.keys() == {"value"}:
                values[name] = source["value"]
            else:
                expected = 'a path such as "item.name", or a constant such as {"value": 3}'
                raise InvalidArgumentError.for_wrong_type(f"with_.{name}", expected, source)
        options.update(param_paths=paths, param_values=values)
        if result is not None:
            options["result"] = result
        if max_running is not None:
            options["array"] = {**(options.get("array") or {}), "max_running": max_running}
        nested = copy.copy(self)
        nested._options = cast(WorkflowOptions, options)
        nested._steps = dict(self._steps)
        return nested

    def _as_given(self, name: str) -> Step:
        """Return a step without `needs` if they were left out, and with the spec of its nested workflow."""
        step = self._steps[name].copy()
        if name in self._without_needs:
            del step["needs"]
        if isinstance(step["job"], Workflow):
            step["job"] = step["job"].spec
        return step

    def has_items(self, name: str) -> bool:
        """Whether the step has `for_each`."""
        return "for_each" in self._steps[name] or "items" in self._steps[name]

    def result_from(self, step_results: dict[str, Any]) -> Any:
        """Return the workflow's result, given that of each step."""
        return step_results

    @property
    def jobs(self) -> Mapping[str, JobSpec | HasSpec]:
        """The job of each step, by the step's name."""
        return {name: step["job"] for name, step in self._steps.items()}

    @property
    def spec(self) -> JobSpec:
        """The workflow as a job spec. It raises for a step that would certainly lose work, or do it wrongly."""
        given = {name: self._as_given(name) for name in self._steps}
        refuse_mistakes(given, self._ignored, self._options.get("on_failure"))
        task: dict[str, Any] = {"steps": list(self._steps.values())}
        spec: dict[str, Any] = {"workflow": task}
        for name, value in self._options.items():
            owner = task if name in WorkflowTask.__annotations__ else spec
            owner[name] = value
        return cast(JobSpec, spec)


def _item_text(item: object, step_name: str) -> str:
    if isinstance(item, str):
        return item
    return json_text(item, "for_each", f"step {step_name!r}", arrives_as_text=True)


def wait_for_signal(**options: Unpack[WaitTask]) -> JobSpec:
    """Return the job of a step that waits for `Client.signal`. The signal's data becomes the step's result."""
    return {"wait": options}


def wait_for_run(
    schedule: str, *, days_before: int = 0, through_days_before: int | None = None, timeout: timedelta | None = None
) -> JobSpec:
    """Return the job of a step that waits until a schedule's run has succeeded.

    That is the run for the same day as the step's own run, or for `days_before` days earlier. With
    `through_days_before`, the step waits for a range of days, such as the last week for `days_before=1,
    through_days_before=7`. Only a schedule's workflow can have such a step.
    """
    wait: WaitTask = {"schedule": schedule, "days_before": days_before}
    if through_days_before is not None:
        wait["through_days_before"] = through_days_before
    if timeout is not None:
        wait["timeout"] = timeout
    return {"wait": wait}
