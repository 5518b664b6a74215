"""Adds workflows and arrays to the jobs of a test client."""

from __future__ import annotations

import json
from collections import Counter, deque
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime, timezone
from itertools import zip_longest
from typing import Any, cast

from synod._step_jobs import all_step_jobs
from synod._value_limits import MAX_INLINE_RESULT_BYTES
from synod._warnings import warn_once
from synod.errors import JobFailedError
from synod.handlers import Handler
from synod.models import (
    CancelResult,
    DeleteResult,
    Job,
    JobSpec,
    JobState,
    ListOptions,
    Parts,
    PartState,
    Step,
    StepStatus,
)
from synod.testing import steps
from synod.testing.filters import check_filter, matches
from synod.testing.jobs import InMemoryJobs, RunningAttempt, needs_cluster, stored_spec
from synod.testing.limit_keys import NoKeyError, with_key_from_item, with_key_from_parameter

_MAX_RESULT_CHARACTERS = 2 * 2**20
"""How much a workflow keeps of the results that `for_each` reads. A cluster can store the others."""
_MAX_REASON_CHARACTERS = 200
_OPTIONS_OF_WHOLE_ARRAY = {
    "array",
    "on_failure",
    "delay",
    "run_at",
    "unique_key",
    "unique_for",
    "on_duplicate",
    "max_delay",
}


@dataclass
class _Children:
    """The progress of a workflow or an array. A child is known by its step's name or by its index."""

    names: Sequence[str]
    steps: Mapping[str, Step] = field(default_factory=dict)
    needs: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    items: Sequence[str | None] = ()
    """An item that is None is skipped."""
    dependents: dict[str, list[str]] = field(default_factory=dict)
    unfinished_needs: Counter[str] = field(default_factory=Counter)
    due: deque[str] = field(default_factory=deque)
    """The steps whose needs have all finished, and that are not decided yet."""
    outcomes: dict[str, PartState] = field(default_factory=dict)
    results: dict[str, str] = field(default_factory=dict)
    results_without_gaps: dict[str, str] = field(default_factory=dict)
    """The lists of results without their skipped items, as a step gets them that has no items itself."""
    stored_characters: dict[str, int] = field(default_factory=dict)
    """For each result that a cluster would keep in its value store, in whole or in part, the size of that part."""
    allowed_failures: dict[str, int] = field(default_factory=dict)
    """For each step that has ended with failures that `allow_failure` permits, their number."""
    kept_characters: int = 0
    failed: int = 0
    failure: str = ""


class InMemoryWorkflows(InMemoryJobs):
    """Runs workflows and arrays of handler jobs. A child job's id is `PARENT.NAME`.

    A workflow or an array starts when it, or one of its children, is first waited for or looked at.
    """

    def __init__(self, handlers: Mapping[str, Handler[Any, Any]]) -> None:
        super().__init__(handlers)
        self._children: dict[str, _Children] = {}
        self._ready: dict[str, deque[str]] = {}
        """For each outermost parent, the ids of the jobs that call a handler, in the order in which they got ready."""

    def submit_run(self, spec: JobSpec, schedule_id: str, date: str) -> str:
        """Submits a job as a run of a schedule."""
        with self._lock:
            job_id = self._add(stored_spec(spec))
            self._update(job_id, schedule_id=schedule_id, nominal=datetime.now(timezone.utc), date=date)
        return job_id

    def get(self, job_id: str) -> Job:
        with self._lock:
            if "." in job_id:
                self._begin(_root_of(job_id))
            job = super().get(job_id)
            return replace(job, parts=self._parts_of(job_id)) if job_id in self._children else job

    def matching(self, options: ListOptions) -> list[Job]:
        """Returns the children or the called jobs of `parent` in their order, and other jobs by their age."""
        check_filter(options)
        with self._lock:
            if parent := options.get("parent"):
                self._begin(_root_of(parent))
            elif options.get("child_jobs"):
                for root in [job.job_id for job in self._jobs.values() if job.parent is None]:
                    self._begin(root)
            found = [self.get(job_id) for job_id in list(self._jobs) if self.is_match(job_id, options)]
        return found if parent or options.get("oldest_first") else found[::-1]

    def is_match(self, job_id: str, options: Mapping[str, Any]) -> bool:
        job = self._jobs[job_id]
        if job.parent is None:
            return matches(job, options)
        if job.skipped and not self._children[job.parent].steps:
            return False
        # A cluster creates a child job only when it is to run. Until then, only its parent lists it.
        is_created = job.attempts or job_id in self._children or job.state in ("ready", "running", "expired")
        if not is_created and not options.get("parent"):
            return False
        run = self._jobs[_root_of(job_id)]
        return matches(replace(self.get(job_id), schedule_id=run.schedule_id, date=run.date), options)

    def cancel(self, job_id: str, reason: str) -> CancelResult:
        with self._lock:
            job = self.get(job_id)
            if job.parent is None and "delay" not in job.spec and "run_at" not in job.spec:
                self._begin(job_id)
            if job_id not in self._children or self._jobs[job_id].finished_at is not None:
                return super().cancel(job_id, reason)
            self._update(job_id, cancel_requested=True, cancel_reason=reason)
            self._cancel_children(job_id, f"{job_id} was cancelled")
        return CancelResult()

    def delete(self, job_id: str) -> DeleteResult:
        if self.get(job_id).parent is not None:
            raise needs_cluster("deleting a child job")
        with self._lock:
            result = super().delete(job_id)
            if job_id in self._children:
                for child_id in [other for other in self._jobs if _root_of(other) == job_id]:
                    del self._jobs[child_id]
        return result

    def to_drain(self) -> Iterator[str]:
        """Yields the ids of runnable jobs, oldest first, until none is left. Then raises the first failure."""
        drained: list[str] = []
        while ids := [job.job_id for job in self._jobs.copy().values() if self._is_drained(job)]:
            yield from ids
            drained += ids
        for job_id in drained:
            if job_id in self._jobs and self._jobs[job_id].state == "failed":
                raise JobFailedError(self.get(job_id), self._failed_descendant(job_id))

    def _is_drained(self, job: Job) -> bool:
        if job.parent is not None or job.finished_at is not None:
            return False
        if job.job_id in self._ready:
            return not any(_root_of(job_id) == job.job_id for job_id in self._running.copy())
        obstacle = steps.find_obstacle(job.spec)
        specs = [job.spec, *all_step_jobs(job.spec)]
        if obstacle and any("handler" in spec for spec in specs):
            message = f"drain leaves job {job.job_id} unfinished: {needs_cluster(obstacle)}"
            warn_once(message, message)
        return job.state == "ready" and obstacle is None

    def _failed_descendant(self, job_id: str) -> Job | None:
        allowed = self._children[job_id].allowed_failures if job_id in self._children else {}
        failed = [job for job in self.matching({"parent": job_id, "states": ["failed"]}) if job.part not in allowed]
        return self._failed_descendant(failed[0].job_id) or failed[0] if failed else None

    def _unfinished_handler_jobs(self, job_id: str) -> Iterator[Job]:
        """Yields the job itself, or the children that have had their turn, until the job `job_id` has finished."""
        root = _root_of(job_id)
        self._begin(root)
        if root not in self._ready and self._jobs[root].finished_at is None:
            yield self._jobs[root]
        elif super().get(job_id).finished_at is None:
            ready = self._ready[root]
            while ready and self._jobs[ready[0]].finished_at is not None:
                ready.popleft()
            yield from (self._jobs[it] for it in ready if self._jobs[it].finished_at is None)

    def _start(self, job_id: str, write_log: Callable[[str], object]) -> RunningAttempt:
        with self._lock:
            job = self.get(job_id)
            if obstacle := steps.find_obstacle(job.spec):
                raise needs_cluster(obstacle)
            running = super()._start(job_id, write_log)
            context = running.context
            root = self._jobs[_root_of(job_id)]
            if root.schedule_id:
                context.schedule_id, context.nominal = root.schedule_id, root.nominal
                context.date = root.date
            while job.parent is not None and job.part is not None:
                context.parent_id = job.parent
                children = self._children[job.parent]
                if children.steps:
                    earlier = steps.steps_before(job.part, children.needs)
                    names = [name for step in earlier for name in (step, f"{step}.outcomes")]
                    results = children.results
                    if not steps.has_items(children.steps[job.part]):
                        results = results | children.results_without_gaps
                    context.result_texts = {name: results[name] for name in names if name in results}
                else:
                    context.array_index, context.array_size = int(job.part), len(children.names)
                    context.item = children.items[int(job.part)] if children.items else None
                job = self._jobs[job.parent]
            return running

    def _begin(self, root: str) -> None:
        """Starts a workflow or an array, if it is ready and can run here. Raises NotFoundError."""
        job = super().get(root)
        is_parent = "workflow" in job.spec or "array" in job.spec
        if not is_parent or job.state != "ready" or steps.find_obstacle(job.spec):
            return
        self._ready[root] = deque()
        if "workflow" in job.spec:
            self._begin_workflow(job)
        else:
            self._begin_array(job, steps.array_of(job.spec).get("size", 0))

    def _begin_workflow(self, job: Job) -> None:
        by_name = {step["name"]: step for step in steps.steps_of(job.spec)}
        children = _Children(list(by_name), by_name, steps.needs_of(list(by_name.values())))
        self._children[job.job_id] = children
        self._update(job.job_id, state="running")
        for name, step in by_name.items():
            self._add_child(job, name, _spec_of_step(job.spec, step), "waiting")
            children.unfinished_needs[name] = len(children.needs[name])
            for needed in children.needs[name]:
                children.dependents.setdefault(needed, []).append(name)
            if not children.needs[name]:
                children.due.append(name)
        self._advance(job.job_id)

    def _begin_array(self, job: Job, size: int, items: Sequence[str | None] = ()) -> None:
        children = _Children([str(index) for index in range(size)], items=items)
        self._children[job.job_id] = children
        self._update(job.job_id, state="running")
        spec = cast(JobSpec, {name: value for name, value in job.spec.items() if name not in _OPTIONS_OF_WHOLE_ARRAY})
        self._ready[_root_of(job.job_id)] += [self._add_child(job, name, spec, "ready") for name in children.names]
        for index, item in enumerate(items):
            self._prepare_item(f"{job.job_id}.{index}", item)
        self._advance(job.job_id)

    def _prepare_item(self, job_id: str, item: str | None) -> None:
        """Gives the job of an item its key, or ends the job if it can't run."""
        if item is None:
            self._update(job_id, cancel_reason="its item has no result in the earlier step", skipped=True)
            self._record_end(job_id, "cancelled")
            return
        try:
            self._update(job_id, spec=with_key_from_item(self._jobs[job_id].spec, item))
        except NoKeyError as error:
            self._update(job_id, cancel_reason=str(error))
            self._record_end(job_id, "failed")

    def _add_child(self, parent: Job, name: str, spec: JobSpec, state: JobState) -> str:
        job_id = f"{parent.job_id}.{name}"
        self._jobs[job_id] = Job(
            job_id=job_id,
            spec=spec,
            state=state,
            revision=1,
            submitted_at=parent.submitted_at,
            parent=parent.job_id,
            part=name,
        )
        return job_id

    def _decide_step(self, parent_id: str, name: str) -> None:
        children = self._children[parent_id]
        step, job = children.steps[name], self._jobs[f"{parent_id}.{name}"]
        by_needs = steps.decide_by_needs(children.needs[name], children.outcomes, children.allowed_failures)
        decision = by_needs or self._items_of(parent_id, step)
        if isinstance(decision, steps.NotRun):
            self._update(job.job_id, cancel_reason=decision.reason, skipped=decision.state == "skipped" or None)
            self._record_end(job.job_id, "failed" if decision.state == "failed" else "cancelled")
        elif decision is not None:
            self._begin_array(job, len(decision), decision)
        elif "array" in job.spec:
            self._begin_array(job, steps.array_of(job.spec).get("size", 0))
        else:
            self._update(job.job_id, state="ready")
            self._ready[parent_id].append(job.job_id)

    def _items_of(self, parent_id: str, step: Step) -> Sequence[str | None] | steps.NotRun | None:
        if "for_each" not in step:
            return step.get("items")
        spec, children = self._jobs[parent_id].spec, self._children[parent_id]
        defaults = {each["name"]: each["default"] for each in spec.get("params", ()) if "default" in each}
        values = {**defaults, **spec.get("param_values", {})}
        if (source := step["for_each"].partition(".")[0]) in children.stored_characters:
            reason = f"the result of {source} is in the value store, where for_each can't read it: return less"
            return steps.NotRun("failed", reason)
        params = {} if "params" in children.steps else {"params": json.dumps(values)}
        items = self._children.get(f"{parent_id}.{source}", _Children([]))
        failed = {index for index, outcome in items.outcomes.items() if outcome != "succeeded"}
        return steps.read_items(step["for_each"], params | children.results, failed)

    def _finish(self, job_id: str, state: JobState) -> None:
        self._record_end(job_id, state)
        if (parent_id := self._jobs[job_id].parent) is not None:
            self._advance(parent_id)

    def _record_end(self, job_id: str, state: JobState) -> None:
        """Finishes a job, and notes its outcome in its parent."""
        job = self._jobs[job_id]
        if job.parent is not None and job.part is not None:
            children = self._children[job.parent]
            if state == "succeeded" and not self._keep_result(job, job.part, children):
                state = "failed"
            elif state == "succeeded" and (items := self._children.get(job_id)):
                state = self._end_of_items(job.part, items, children)
            if state != "succeeded" and self._may_fail(job, state):
                children.allowed_failures[job.part] = 1
            outcome = "failed" if state == "expired" else cast(PartState, state)
            children.outcomes[job.part] = "skipped" if job.skipped else outcome
            children.failed += outcome == "failed"
            for name in children.dependents.get(job.part, ()):
                children.unfinished_needs[name] -= 1
                if children.unfinished_needs[name] == 0:
                    children.due.append(name)
        super()._finish(job_id, state)

    def _end_of_items(self, name: str, items: _Children, workflow: _Children) -> JobState:
        """Notes the items of a step that were allowed to fail. Returns the step's state, which is failed if all did."""
        failures = _count_unsuccessful(items)
        if failures == 0:
            return "succeeded"
        workflow.allowed_failures[name] = failures
        if "succeeded" in items.outcomes.values():
            return "succeeded"
        items.failure = _failed_items_text(items)
        return "failed"

    def _step_of(self, job: Job) -> Step | None:
        return self._children[job.parent].steps.get(job.part or "") if job.parent else None

    def _may_fail(self, job: Job, state: JobState) -> bool:
        """Whether the job is a step without items whose workflow goes on although it ends in this state."""
        step = self._step_of(job)
        if step is None or not step.get("allow_failure") or steps.has_items(step):
            return False
        is_stopped = self._jobs[_root_of(job.job_id)].cancel_requested and not step.get("always")
        return not is_stopped and (state == "failed" or job.state != "waiting")

    def _has_fatal_failures(self, job: Job, children: _Children) -> bool:
        """Whether a child that failed or was cancelled keeps the finished children's parent from succeeding."""
        step = self._step_of(job)
        if step is not None and step.get("allow_failure") and not job.cancel_requested:
            max_failed = steps.array_of(job.spec).get("max_failed")
            return bool(max_failed and _count_unsuccessful(children) >= max_failed)
        return any(outcome in ("failed", "cancelled") for outcome in _fatal_outcomes(children).values())

    def _keep_result(self, job: Job, name: str, children: _Children) -> bool:
        """Stores a child's result for later steps. Returns False if the workflow has no room for it."""
        if tasks := self._children.get(job.job_id):
            result = _results_text(tasks, tasks.names)
            stored_characters = sum(tasks.stored_characters.values())
        else:
            result = job.attempts[-1].result.decode()
            stored_characters = len(result) if len(job.attempts[-1].result) > MAX_INLINE_RESULT_BYTES else 0
        if stored_characters:
            children.stored_characters[name] = stored_characters
        if _is_read_by_for_each(name, children):
            inline_characters = len(result) - stored_characters
            if children.kept_characters + inline_characters > _MAX_RESULT_CHARACTERS:
                reason = (
                    f"the results of its workflow would pass {_MAX_RESULT_CHARACTERS} characters: "
                    "return less. What for_each reads stays inline"
                )
                self._update(job.job_id, cancel_reason=reason)
                return False
            children.kept_characters += inline_characters
        children.results[name] = result
        if tasks and children.steps[name].get("allow_failure"):
            children.results[f"{name}.outcomes"] = _outcomes_text(tasks)
        elif tasks and None in tasks.items:
            not_skipped = [index for index in tasks.names if tasks.outcomes[index] != "skipped"]
            children.results_without_gaps[name] = _results_text(tasks, not_skipped)
        return True

    def _advance(self, job_id: str) -> None:
        """Decides the steps that are due, and finishes the parent once all of its children have finished."""
        children = self._children[job_id]
        while children.due:
            name = children.due.popleft()
            if name not in children.outcomes:
                self._decide_step(job_id, name)
        max_failed = steps.array_of(self._jobs[job_id].spec).get("max_failed")
        if max_failed and children.failed >= max_failed and not children.failure:
            children.failure = f"{max_failed} failed, which is its maxFailed"
            self._cancel_children(job_id, f"{job_id} has failed: {children.failure}")

        job = self._jobs[job_id]
        if job.finished_at is not None or len(children.outcomes) < len(children.names):
            return
        if not self._has_fatal_failures(job, children):
            self._finish(job_id, "succeeded")
        elif job.cancel_requested:
            self._finish(job_id, "cancelled")
        else:
            children.failure = children.failure or self._failure_of(job_id)
            self._finish(job_id, "failed")
            self._submit_on_failure(job)

    def _cancel_children(self, job_id: str, reason: str) -> None:
        children = self._children[job_id]
        for name in children.names:
            if not children.steps.get(name, {}).get("always"):
                self.cancel(f"{job_id}.{name}", reason)

    def _failure_of(self, job_id: str) -> str:
        children = self._children[job_id]
        outcomes = _fatal_outcomes(children)
        worst = "failed" if "failed" in outcomes.values() else "cancelled"
        names = [name for name in children.names if outcomes.get(name) == worst]
        if not children.steps:
            return f"{len(names)} of {len(children.names)} {worst}"
        reason = self._reason_of(f"{job_id}.{names[0]}")
        return f"step {names[0]} {worst}: {reason}" if reason else f"step {names[0]} {worst}"

    def _reason_of(self, job_id: str) -> str:
        """Says why a finished child job didn't succeed."""
        job = self._jobs[job_id]
        if job.state == "succeeded" and (items := self._children.get(job_id)) and _count_unsuccessful(items):
            return _failed_items_text(items)
        if job.finished_at is None or job.state == "succeeded":
            return ""
        if job.state == "expired":
            return "no worker started it in time"
        failure = self._children[job_id].failure if job_id in self._children else ""
        message = job.attempts[-1].message if job.attempts else ""
        return (job.cancel_reason or failure or message)[:_MAX_REASON_CHARACTERS]

    def _parts_of(self, job_id: str) -> Parts:
        children = self._children[job_id]
        states = {
            name: children.outcomes.get(name) or cast(PartState, self._jobs[f"{job_id}.{name}"].state)
            for name in children.names
        }
        statuses = [
            StepStatus(
                name=name,
                state=states[name],
                needs=children.needs[name],
                job_id=f"{job_id}.{name}",
                reason=self._reason_of(f"{job_id}.{name}"),
                allowed_failures=children.allowed_failures.get(name),
                description=self._jobs[f"{job_id}.{name}"].spec.get("description") or None,
            )
            for name in children.steps
        ]
        counts = cast("Mapping[str, Any]", Counter(states.values()))
        allowed = sum(children.allowed_failures.values())
        if not children.steps and self._jobs[job_id].state == "succeeded":
            allowed = _count_unsuccessful(children)
        return Parts(
            size=len(states), failure=children.failure, steps=statuses, allowed_failures=allowed or None, **counts
        )


def _is_read_by_for_each(name: str, children: _Children) -> bool:
    """Whether a later step's `for_each` needs the whole result of the step `name`, and not just one of its items."""
    paths = [children.steps[later].get("for_each", "") for later in children.dependents.get(name, ())]
    return any(
        path == name or (path.startswith(f"{name}.") and not steps.has_items(children.steps[name])) for path in paths
    )


def _fatal_outcomes(children: _Children) -> dict[str, PartState]:
    """Returns the outcomes of the children, without those of the steps that were allowed to fail."""
    return {name: outcome for name, outcome in children.outcomes.items() if name not in children.allowed_failures}


def _count_unsuccessful(items: _Children) -> int:
    return sum(outcome in ("failed", "cancelled") for outcome in items.outcomes.values())


def _failed_items_text(items: _Children) -> str:
    return f"{_count_unsuccessful(items)} of {len(items.names)} items failed"


def _results_text(items: _Children, indexes: Iterable[str]) -> str:
    return f"[{','.join(items.results.get(index) or 'null' for index in indexes)}]"


def _outcomes_text(items: _Children) -> str:
    """Returns the list that later steps receive as `NAME.outcomes`."""
    outcomes = [
        {"index": index, **({} if item is None else {"item": item}), "state": items.outcomes[name]}
        for index, (name, item) in enumerate(zip_longest(items.names, items.items))
    ]
    return json.dumps(outcomes, separators=(",", ":"), ensure_ascii=False)


def _root_of(job_id: str) -> str:
    return job_id.partition(".")[0]


def _spec_of_step(workflow: JobSpec, step: Step) -> JobSpec:
    job = steps.job_of(step)
    if description := step.get("description"):
        job = {**job, "description": description}
    inherited = {name: workflow.get(name) for name in ("queue", "priority", "params", "param_values")}
    labels = {**workflow.get("labels", {}), **job.get("labels", {})}
    return with_key_from_parameter(stored_spec(cast(JobSpec, {**inherited, **job, "labels": labels})))
