"""The handler that performs the scripts of scenarios. script.ts is the same handler in TypeScript."""

import json
import threading
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Any

import synod
from notation import MILLISECOND, from_python, keywords, snake_case, to_python

POLL_SECONDS = 0.01

Operation = dict[str, Any]


@dataclass
class Trace:
    """What the scripts of one scenario have noted, and which of their pauses have ended."""

    notes: list[str] = field(default_factory=list)
    resumed: set[str] = field(default_factory=set)
    turn: threading.Condition = field(default_factory=lambda: threading.Condition(threading.Lock()))
    """Held by the one thread that is using the scenario's client. A paused script lets other threads have it."""


traces: defaultdict[str, Trace] = defaultdict(Trace)


class ScriptError(Exception):
    pass


@synod.handler("script")
def script_handler(payload: dict[str, Any], context: synod.Context) -> list[Any]:
    return ScriptRun(payload["own"], context).perform_all(payload["script"])


class ScriptRun:
    def __init__(self, own: str, context: synod.Context) -> None:
        self.own = own
        self.context = context
        self.trace = traces[own]
        self.started: dict[str, synod.StartedCall[Any]] = {}

    def perform_all(self, script: Sequence[Operation]) -> list[Any]:
        return [self.perform(operation) for operation in script]

    def perform(self, operation: Operation) -> Any:
        context = self.context
        match operation:
            case {"step": name, **options}:
                tries = options.pop("tries", ())
                retry = to_python("RetryPolicy", options.pop("retry", None))
                return context.step(name, lambda: self.note(name, tries), retry=retry, **keywords(options))
            case {"restart": "same"}:
                return context.restart()
            case {"restart": script}:
                return context.restart({"own": self.own, "script": script})
            case {"note": name}:
                return self.note(name, operation.get("tries", ()))
            case {"receive": name, **options}:
                return self.receive(name, **keywords(options))
            case {"signal": name, **options}:
                return context.wait_for_signal(name, **keywords(options))
            case {"sleep": name, "ms": ms}:
                return context.sleep(name, ms * MILLISECOND)
            case {"call": name, "job": job}:
                return context.call(name, to_python("JobSpec", job))
            case {"callAll": name, "jobs": jobs}:
                return context.call_all(name, to_python("JobSpec", jobs))
            case {"start": name, "job": job}:
                self.started[name] = context.start(name, to_python("JobSpec", job))
                return None
            case {"select": name, **options}:
                return self.select(name, **keywords(options))
            case {"cancelCall": name, "of": call}:
                return context.cancel_call(name, self.started[call]).state
            case {"publish": value}:
                return context.publish(value)
            case {"patched": name}:
                return "new" if context.patched(name) else "old"
            case {"deployed": name, "do": script}:
                return self.perform_all(script) if name in self.trace.resumed else None
            case {"repeat": count, "do": script}:
                return self.repeat(count, script)
            case {"try": script}:
                return self.perform_catching(script)
            case {"cancellable": script, **options}:
                return self.perform_cancellable(script, **keywords(options))
            case {"fail": message}:
                raise ScriptError(message)
            case {"retryAfterMs": ms}:
                return context.retry(ms * MILLISECOND)
            case {"snoozeMs": ms}:
                return context.snooze(ms * MILLISECOND)
            case {"pause": name}:
                return self.pause(name)
            case {"value": value}:
                return value
            case {"read": name}:
                return from_python(getattr(context, snake_case(name)))
        raise ValueError(f"unknown operation: {operation}")

    def note(self, name: str, tries: Sequence[Operation]) -> str:
        earlier_runs = self.trace.notes.count(name)
        self.trace.notes.append(name)
        if earlier_runs < len(tries) and tries[earlier_runs]:
            self.perform(tries[earlier_runs])
        return name

    def receive(self, name: str, each: str | None = None, **options: Any) -> list[Any]:
        received = [message.data for message in self.context.receive(name, **options)]
        if each is not None:
            for index, data in enumerate(received):
                self.context.step(f"{name}-{each}-{index}", partial(self.note, f"{each} {data}", ()))
        return received

    def select(self, name: str, calls: Sequence[str] = (), **options: Any) -> Any:
        match self.context.select(name, calls=[self.started[call] for call in calls], **options):
            case synod.SelectedCall() as first:
                return {"call": first.call.name, "result": first.result()}
            case synod.SelectedMessage() as first:
                return {"message": first.message.data}
            case synod.SelectedSignal() as first:
                return {"signal": first.name, "data": first.data}
        return "timeout"

    def repeat(self, count: int, script: Sequence[Operation]) -> list[Any]:
        outcomes: list[Any] = []
        for number in range(1, count + 1):
            for operation in json.loads(json.dumps(script).replace("{i}", str(number))):
                outcome = self.perform(operation)
                if "receive" in operation and not outcome:
                    return outcomes
                outcomes.append(outcome)
        return outcomes

    def perform_catching(self, script: Sequence[Operation]) -> Any:
        try:
            return self.perform_all(script)
        except synod.StepFailed as error:
            return {"error": "StepFailed", "message": str(error), "errorName": error.error_name, "tries": error.tries}
        except Exception as error:
            return {"error": type(error).__name__, "message": str(error)}

    def perform_cancellable(
        self, script: Sequence[Operation], *, clean_up: Sequence[Operation], swallow: bool = False
    ) -> list[Any]:
        try:
            return self.perform_all(script)
        except synod.JobCancelled:
            outcomes = self.perform_all(clean_up)
            if swallow:
                return outcomes
            raise

    def pause(self, name: str) -> None:
        self.trace.notes.append(name)
        while name not in self.trace.resumed:
            self.context.raise_if_cancelled()
            self.trace.turn.wait(POLL_SECONDS)
