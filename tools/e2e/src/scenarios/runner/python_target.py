"""Performs the calls of scenarios on Python's test client. Calls and their outcomes are lines of JSON."""

import contextlib
import json
import sys
import threading
import traceback
from collections.abc import Callable
from typing import Any

import synod
from notation import from_python, keywords, to_python
from script import POLL_SECONDS, script_handler, traces
from synod.testing import TestClient

output_lock = threading.Lock()


class Target:
    """The test client of one scenario."""

    def __init__(self, own: str) -> None:
        self.own = own
        self.client = TestClient(script_handler)
        self.trace = traces[own]
        self.drain_error: Exception | None = None

    def answer(self, call: dict[str, Any]) -> None:
        try:
            with self.trace.turn:
                line = json.dumps({"own": self.own, "answer": from_python(self.perform(call))})
        except Exception as error:
            line = json.dumps({"own": self.own, "refusal": refusal_of(error)})
        with output_lock:
            print(line, file=sys.__stdout__, flush=True)

    def perform(self, call: dict[str, Any]) -> Any:
        if self.drain_error is not None:
            raise self.drain_error
        client = self.client
        schedules = client.schedules
        argument = call.get("argument")
        options = call.get("options", {})
        topic = call.get("topic", "message")
        methods: dict[str, Callable[[], Any]] = {
            "runJobs": self.run_jobs,
            "notes": lambda: self.trace.notes,
            "resume": lambda: self.trace.resumed.add(argument),
            "submit": lambda: client.submit(to_python("JobSpec", argument), **keywords(options)),
            "submitMany": lambda: client.submit_many(to_python("JobSpec", argument), **keywords(options)),
            "send": lambda: client.send(to_python("JobSpec", argument), topic, call.get("data"), **keywords(options)),
            "get": lambda: client.get(argument),
            "wait": lambda: self.wait(argument),
            "cancel": lambda: client.cancel(argument, **keywords(options)),
            "retry": lambda: client.retry(argument, **to_python("RetryOptions", options)),
            "delete": lambda: client.delete(argument, **keywords(options)),
            "change": lambda: client.change(argument, **keywords(options)),
            "resubmit": lambda: client.resubmit(argument, **keywords(options)),
            "signal": lambda: client.signal(argument, **keywords(options)),
            "list": lambda: [str(job.job_id) for job in client.list(**to_python("ListOptions", argument))],
            "listJobs": lambda: list(client.list(**to_python("ListOptions", argument))),
            "count": lambda: client.count(**to_python("JobFilter", argument), **keywords(options)),
            "cancelMany": lambda: client.cancel_many(**to_python("JobFilter", argument), **keywords(options)),
            "deleteMany": lambda: client.delete_many(**to_python("JobFilter", argument), **keywords(options)),
            "setSchedule": lambda: schedules.set(argument, **to_python("ScheduleSpec", options)),
            "getSchedule": lambda: schedules.get(argument),
            "trigger": lambda: schedules.trigger(argument, **keywords(options)),
            "pauseSchedule": lambda: schedules.pause(argument, **keywords(options)),
            "resumeSchedule": lambda: schedules.resume(argument, **keywords(options)),
            "deleteSchedule": lambda: schedules.delete(argument, **keywords(options)),
        }
        return methods[call["method"]]()

    def run_jobs(self) -> None:
        """Runs jobs in another thread, and returns when they have ended or one of them has paused."""
        has_started = threading.Event()

        def drain() -> None:
            with self.trace.turn:
                has_started.set()
                self.trace.turn.notify_all()
                try:
                    with contextlib.suppress(synod.JobFailedError):
                        self.client.drain()
                except Exception as error:
                    self.drain_error = error

        threading.Thread(target=drain, daemon=True).start()
        self.trace.turn.wait_for(has_started.is_set)

    def wait(self, job_id: str) -> Any:
        # A test client can't wait for a job that another thread is running, so paused attempts must end first.
        while self.client._jobs._running and self.client.get(job_id).finished_at is None:
            self.trace.turn.wait(POLL_SECONDS)
        return self.client.wait(job_id)


def refusal_of(error: Exception) -> dict[str, Any]:
    if isinstance(error, synod.SynodError):
        field = error.violations[0].field if error.violations else None
        return {"code": error.code, "reason": error.reason, "message": str(error), "field": field}
    if isinstance(error, NotImplementedError):
        return {"code": "unimplemented", "message": str(error)}
    return {"code": "crashed", "message": "".join(traceback.format_exception(error))}


def main() -> None:
    sys.stdout = sys.stderr
    targets: dict[str, Target] = {}
    for line in sys.stdin:
        call = json.loads(line)
        own = call["own"]
        if own not in targets:
            targets[own] = Target(own)
        threading.Thread(target=targets[own].answer, args=[call], daemon=True).start()


if __name__ == "__main__":
    main()
