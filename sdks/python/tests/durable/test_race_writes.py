"""What `start`, `select`, `cancel_call`, `publish` and `patched` write, given a journal and the cluster's answers."""

import asyncio
import threading
from collections.abc import Callable, Sequence
from concurrent.futures import Future
from contextlib import suppress
from datetime import timedelta
from typing import Any

import pytest

import synod
from synod._journal.entries import (
    Answer,
    CallWrite,
    CancelledWrite,
    Child,
    Entry,
    PatchWrite,
    PublishWrite,
    SelectWrite,
    SleepWrite,
    StoredError,
    Winner,
    Write,
    answered,
)
from synod._journal.handler_run import run_handler
from synod._journal.local_store import LocalStore
from synod.worker.guarded_journal import create_guarded_journal

HOUR = timedelta(hours=1)
HANG_LIMIT = timedelta(minutes=2)


@synod.task
def child() -> None:
    pass


JOB = child.job()

STEP = Entry("step", "step", "succeeded", "null")
STARTED = Entry("call", "start", "waiting", children=[Child("j2", "unknown")])
FAILURE = StoredError("CallFailed", "it failed")
FAILED_CALL = [
    Entry("call", "start", "failed", error=FAILURE, children=[Child("j2", "failed", error=StoredError("Oops", ""))]),
    Entry("first", "select", "failed", error=FAILURE, winner=Winner("call", "call")),
]


class RecordingStore(LocalStore):
    """Accepts every write. A sleep waits, and so does a select unless it has a timeout."""

    def __init__(self, entries: Sequence[Entry] = (), **fields: object) -> None:
        super().__init__("j1")
        vars(self).update(fields, entries=entries)
        self.writes: list[Write] = []
        self.has_published = threading.Event()

    @property
    def log(self) -> list[str]:
        return [it.value if isinstance(it, PublishWrite) else f"{type(it).__name__} {it.name}" for it in self.writes]

    def write(self, write: Write) -> Future[Answer]:
        self.writes.append(write)
        entry = None
        match write:
            case PublishWrite():
                self.has_published.set()
            case CallWrite():
                entry = STARTED._replace(name=write.name)
            case SelectWrite() if write.timeout_ms is not None:
                entry = Entry(write.name, "select", "succeeded", winner=Winner("timeout"))
            case SelectWrite() | SleepWrite():
                entry = Entry(write.name, "sleep", "waiting")
            case CancelledWrite():
                entry = Entry(write.name, write.kind, "failed", is_cancelled=True)
        return answered(Answer("accepted", entry=entry))

    def run(self, handler: Callable[[Any], Any]) -> Any:
        context = synod.Context(job_id="j1")
        context._journal = create_guarded_journal(context, self)
        result = run_handler(context, lambda: handler(context), is_async=False)
        return asyncio.run(result) if asyncio.iscoroutine(result) else result


def nothing() -> None:
    pass


@pytest.mark.parametrize(
    ("handler", "message"),
    [
        (lambda it: it.select("first"), "would wait for ever"),
        (lambda it: it.select("first", topics="stop"), "the topics of 'first' must be a list"),
        (lambda it: it.select("first", signals=["a b"]), "can't name a signal"),
        (lambda it: it.select("first", signals=[f"s{n}" for n in range(17)]), "at most 16 signals"),
        (lambda it: it.select("first", timeout=5), "must be a timedelta"),
        (lambda it: it.select("first", calls=it.start("call", JOB)), "the calls of 'first' must be a list"),
        (lambda it: it.select("first", calls=[synod.StartedCall("call", "j2")]), "only calls that start"),
        (lambda it: it.cancel_call("cancel", "j2"), "only calls that start"),
        (lambda it: it.start("call", JOB), "'call' was started, but the handler has returned"),
        (lambda it: [it.start("call", JOB), it.restart()], "would drop the open call 'call'"),
        (lambda it: it.step("step", lambda: it.patched("new")), "is nested inside the step"),
        (lambda it: it.patched(""), "can't name a durable call"),
    ],
)
def test_a_misuse_fails_the_job_and_says_why(handler: Callable[[Any], Any], message: str) -> None:
    with pytest.raises(synod.DurableStepError, match=message):
        RecordingStore().run(handler)


def test_a_replayed_start_writes_only_if_its_job_has_no_id() -> None:
    def handler(context: synod.Context) -> str:
        call = context.start("call", JOB)
        context.select("first", calls=[call], timeout=-HOUR)
        return call.job_id

    replay, without_job = RecordingStore([STARTED]), RecordingStore([STARTED._replace(children=[Child("", "")])])
    assert replay.run(handler) == without_job.run(handler) == "j2"
    assert replay.writes == [SelectWrite("first", ["call"], [], [], 0)]
    assert without_job.log == ["CallWrite call", "SelectWrite first"]


def test_a_wait_lets_parallel_starts_and_their_branches_go_first(caplog: pytest.LogCaptureFixture) -> None:
    async def handler(context: synod.AsyncContext) -> None:
        await asyncio.gather(context.sleep("nap", HOUR), context.start("a", JOB), context.start("b", JOB))

    store = RecordingStore()
    with pytest.raises(synod.Suspended):
        store.run(handler)
    assert store.log == ["CallWrite a", "CallWrite b", "SleepWrite nap"]
    assert caplog.text == ""


def test_a_failed_winner_counts_as_caught_at_the_next_step_and_a_patch_is_stored_after_that() -> None:
    def handler(context: synod.Context) -> None:
        first = context.select("first", calls=[context.start("call", JOB)])
        assert first.kind == "call"
        with pytest.raises(synod.CallFailed, match="it failed"):
            first.result()
        context.patched("new")
        context.step("step", nothing)

    store = RecordingStore(FAILED_CALL)
    store.run(handler)
    assert store.log == ["CaughtWrite first", "PatchWrite new", "StepWrite step"]


def test_a_replay_fails_if_its_select_no_longer_lists_the_winner() -> None:
    with pytest.raises(synod.DurableStepError, match="no longer lists"):
        RecordingStore(FAILED_CALL).run(lambda it: [it.start("call", JOB), it.select("first", topics=["stop"])])


def test_a_new_start_of_a_cancelled_job_creates_no_job() -> None:
    store = RecordingStore(cleans_up=True, has_clean_up=True)
    with pytest.raises(synod.JobCancelled):
        store.run(lambda it: it.start("call", JOB))
    assert store.writes == [CancelledWrite("call", "start")]


def test_a_clean_up_may_ignore_a_cancelled_call_but_not_one_that_it_has_started() -> None:
    def handler(context: synod.Context) -> None:
        context.start("call", JOB)
        try:
            context.sleep("nap", HOUR)
        except synod.JobCancelled:
            context.start("undo", JOB)
            raise

    store = RecordingStore([STARTED._replace(state="failed", is_cancelled=True)], cleans_up=True, has_clean_up=True)
    with pytest.raises(synod.DurableStepError, match="'undo' was started, but the handler has returned"):
        store.run(handler)


def test_wait_for_does_not_time_a_wait_out_because_the_job_is_suspended_first() -> None:
    async def handler(context: synod.AsyncContext) -> None:
        with suppress(asyncio.TimeoutError):
            await asyncio.wait_for(context.select("first", signals=["go"]), HANG_LIMIT.total_seconds())

    store = RecordingStore()
    with pytest.raises(synod.Suspended):
        store.run(handler)
    assert store.writes == [SelectWrite("first", [], [], ["go"], None)]


def test_patched_is_false_only_before_recorded_entries_and_keeps_its_first_answer() -> None:
    def handler(context: synod.Context) -> list[bool]:
        before = [context.patched("early"), context.patched("stored")]
        context.step("step", nothing)
        return [*before, context.patched("early"), context.patched("late")]

    store = RecordingStore([STEP], patches={"stored": True})
    assert store.run(handler) == [False, True, False, True]
    assert store.writes == [PatchWrite("early", False), PatchWrite("late", True)]


def test_patched_is_false_where_an_earlier_attempt_may_have_run_a_step_until_an_entry_is_recorded() -> None:
    store = RecordingStore(may_have_unrecorded_step=True)
    assert store.run(lambda it: [it.patched("a"), it.step("step", nothing), it.patched("b")]) == [False, None, True]


def test_older_code_starts_no_step_while_no_entry_has_followed_a_true_answer() -> None:
    store = RecordingStore(patches={"v2": True}, pending_patches=["v2"])
    with pytest.raises(synod.Snoozed):
        store.run(lambda it: it.step("charge", nothing))
    assert store.writes == []


def test_a_wait_beside_a_patch_counts_as_raced_so_that_it_does_not_show_the_path_of_the_patch() -> None:
    class SlowStore(RecordingStore):
        """Answers a patch only after the next write, as a cluster may."""

        def write(self, write: Write) -> Future[Answer]:
            answer = super().write(write)
            if isinstance(write, PatchWrite):
                return patch_answer
            if not patch_answer.done():
                patch_answer.set_result(Answer("accepted"))
            return answer

    async def charge(context: Any) -> None:
        await context.patched("v2")
        await context.step("charge-v2", nothing)

    async def handler(context: Any) -> None:
        await asyncio.gather(charge(context), context.sleep("nap", HOUR))

    patch_answer: Future[Answer] = Future()
    store = SlowStore(version=4)
    with pytest.raises(synod.Suspended):
        store.run(handler)
    first_sleep = next(it for it in store.writes if isinstance(it, SleepWrite))
    assert first_sleep.open_wait == "nap"
    assert "StepWrite charge-v2" in store.log


PATCHED_PATH = [STEP._replace(name="charge-v2"), Entry("nap", "sleep", "succeeded")]


@pytest.mark.parametrize(
    "older_code",
    [
        lambda it: it.step("charge", nothing),
        lambda it: it.wait_for_signal("paid"),
        lambda it: it._journal.restart(b"null"),
        lambda it: it.sleep("nap", HOUR),
    ],
    ids=["a step", "a wait", "a restart", "a return"],
)
def test_older_code_snoozes_a_job_that_has_taken_a_patch(older_code: Callable[[synod.Context], Any]) -> None:
    contexts = []

    def handler(context: synod.Context) -> None:
        contexts.append(context)
        older_code(context)

    store = RecordingStore(PATCHED_PATH, patches={"v2": True})
    with suppress(synod.Snoozed):
        store.run(handler)
    assert contexts[0].snoozed_for == timedelta(seconds=5)
    assert store.writes == []


def test_a_patched_job_goes_on_with_code_that_has_only_dropped_the_call_also_in_parallel_branches() -> None:
    async def replayed(context: Any) -> None:
        await context.step("charge-v2", nothing)
        await context.sleep("nap", HOUR)

    async def handler(context: Any) -> None:
        await asyncio.gather(context.step("ship", nothing), replayed(context))

    store = RecordingStore(PATCHED_PATH, patches={"v2": True})
    store.run(handler)
    assert store.log == ["StepWrite ship"]


def test_a_patched_job_goes_on_with_code_that_calls_patched_and_has_dropped_a_step() -> None:
    store = RecordingStore(PATCHED_PATH, patches={"v2": True})
    store.run(lambda it: it.patched("v2") and it.step("ship", nothing))
    assert store.log == ["StepWrite ship"]


def publish_around_a_step(context: synod.Context) -> None:
    context.publish(1)
    context.step("step", nothing)
    context.publish(2)
    try:
        context.sleep("nap", HOUR)
    finally:
        context.publish(3)


def test_a_value_is_written_before_the_next_entry_and_not_while_the_job_is_being_suspended() -> None:
    store = RecordingStore()
    with pytest.raises(synod.Suspended):
        store.run(publish_around_a_step)
    assert store.log == ["1", "StepWrite step", "2", "SleepWrite nap"]


def test_a_replay_writes_only_the_values_after_its_last_recorded_entry() -> None:
    store = RecordingStore([STEP, Entry("nap", "sleep", "succeeded")], published_position=2**20 + 1)
    store.run(publish_around_a_step)
    assert [(it.value, it.position) for it in store.writes if isinstance(it, PublishWrite)] == [("3", 2 * 2**20 + 1)]


def test_a_value_is_written_while_its_step_still_runs() -> None:
    store = RecordingStore()

    def step(context: synod.Context) -> bool:
        context.publish(1)
        return store.has_published.wait(HANG_LIMIT.total_seconds())

    assert store.run(lambda it: it.step("step", lambda: step(it)))


@pytest.mark.parametrize(
    ("end", "entries", "published_position", "log"),
    [
        (lambda it: None, [], 5, ["1"]),
        (lambda it: 1 / 0, [], 0, ["1"]),
        (lambda it: 1 / 0, [], 1, ["1"]),
        (lambda it: 1 / 0, [], 2, ["1"]),
        (lambda it: 1 / 0, [STEP], 0, []),
        (lambda it: it.snooze(HOUR), [], 5, ["1"]),
        (lambda it: it.snooze(HOUR), [STEP], 1, []),
    ],
)
def test_an_end_writes_the_last_value_unless_it_may_be_an_earlier_one(
    end: Callable[[Any], Any], entries: list[Entry], published_position: int, log: list[str]
) -> None:
    store = RecordingStore(entries, published_position=published_position)
    with suppress(ZeroDivisionError, synod.Snoozed):
        store.run(lambda it: [it.publish(1), end(it)])
    assert store.log == log


@pytest.mark.parametrize(("value", "message"), [(object(), "what JSON can hold"), ("é" * 8192, "publish a summary")])
def test_a_bad_value_raises_at_the_call(value: object, message: str) -> None:
    with pytest.raises(ValueError, match=message):
        synod.Context(job_id="j1").publish(value)


def test_a_value_that_json_changes_causes_a_warning() -> None:
    store = RecordingStore()
    with pytest.warns(synod.SynodWarning, match="is NaN or infinite"):
        store.run(lambda it: it.publish({"ratio": float("nan")}))
    assert store.log == ['{"ratio":null}']


def test_a_refused_value_fails_the_job() -> None:
    store = RecordingStore(write=lambda _: answered(Answer("refused", "no")))
    with pytest.raises(synod.DurableStepError, match=r"publish\(\) was refused: no"):
        store.run(lambda it: it.publish(1))
