"""These cases use the worker's own database, so they are plain unittest cases."""

from datetime import timedelta
from typing import Any
from unittest import TestCase

from asgiref.sync import async_to_sync
from django.db import transaction
from django.utils import timezone

import synod
from synod.django._names import HANDLER_NAME, QUEUE_NAME
from synod.django._tasks_api import TaskResultDoesNotExist

from . import mail
from .models import Note
from .tasks import async_steps, writing

HANG_LIMIT = timedelta(minutes=2)


def run(job: synod.HandlerJob[Any]) -> Any:
    return synod.default_client().run(job, timeout=HANG_LIMIT)


def finished(result: Any) -> Any:
    synod.default_client().wait(result.id, timeout=HANG_LIMIT)
    result.refresh()
    return result


class Worker(TestCase):
    def test_a_commit_submits_its_job_and_a_rollback_submits_none(self) -> None:
        client = synod.default_client()
        labels = {"test": "transactions"}
        count = writing.count.with_options(labels=labels)

        with self.assertRaises(KeyError), transaction.atomic():
            Note.objects.create(text="refused order")
            count.delay_on_commit("refused order")
            raise KeyError("out of stock")
        with transaction.atomic():
            Note.objects.create(text="accepted order")
            count.delay_on_commit("accepted order")
            self.assertEqual(list(client.list(labels=labels)), [])

        [job] = client.list(labels=labels)
        self.assertEqual(client.wait(job.job_id, timeout=HANG_LIMIT).attempts[-1].result, b"1")

    def test_a_step_inside_atomic_is_refused_before_it_runs_but_atomic_inside_a_step_is_not(self) -> None:
        with self.assertRaisesRegex(synod.JobFailedError, "inside transaction.atomic"):
            run(writing.write_in_step.job("refused step", is_step_inside=True))
        run(writing.write_in_step.job("accepted step", is_step_inside=False))
        self.assertEqual([run(writing.count.job(text)) for text in ("refused step", "accepted step")], [0, 1])

    def test_an_async_step_inside_atomic_is_refused(self) -> None:
        for task in (async_steps.inside_blocking_atomic, async_steps.inside_async_atomic):
            with self.subTest(task.name), self.assertRaisesRegex(synod.JobFailedError, "inside transaction.atomic"):
                run(task.job("refused async step"))
        self.assertEqual(run(writing.count.job("refused async step")), 0)

    def test_an_async_step_is_not_refused_for_a_block_that_has_ended_or_belongs_to_another_step_or_job(self) -> None:
        self.assert_fails_uncommitted(writing.leave_state_behind.job())
        run(async_steps.after_atomic.job("accepted async step"))
        run(async_steps.beside_atomic_of_other_step.job())
        self.assertEqual(run(writing.count.job("accepted async step")), 1)

    def test_a_step_that_leaves_its_writes_uncommitted_is_not_recorded(self) -> None:
        with self.assertRaisesRegex(synod.JobFailedError, "the step 'write' can't be recorded"):
            run(writing.write_by_hand_in_step.job("uncommitted step", commits=False))
        run(writing.write_by_hand_in_step.job("committed step", commits=True))
        self.assertEqual([run(writing.count.job(text)) for text in ("uncommitted step", "committed step")], [0, 1])

    def test_a_job_gets_nothing_that_the_one_before_has_left(self) -> None:
        self.assert_fails_uncommitted(writing.leave_state_behind.job())
        self.assertEqual(run(writing.describe_state.job()), ["en-us", "UTC", False, 0])
        run(writing.write.job(["committed"]))
        self.assertEqual(run(writing.describe_state.job()), ["en-us", "UTC", False, 0])
        self.assertEqual([run(writing.count.job(text)) for text in ("committed", "never committed")], [1, 0])

    def test_a_coroutine_behind_a_plain_wrapper_leaves_no_transaction_open(self) -> None:
        self.assert_fails_uncommitted(writing.leave_transaction_behind_wrapper.job())
        self.assertEqual(run(writing.count_behind_wrapper.job("never committed")), 0)

    def test_a_job_outside_autocommit_mode_succeeds_only_if_it_commits_its_writes(self) -> None:
        self.assert_fails_uncommitted(writing.write_by_hand.job("forgotten", commits=False))
        run(writing.write_by_hand.job("by hand", commits=True))
        self.assertEqual([run(writing.count.job(text)) for text in ("by hand", "forgotten")], [1, 0])

    def assert_fails_uncommitted(self, job: synod.HandlerJob[Any]) -> None:
        with self.assertRaisesRegex(synod.JobFailedError, "without committing its transaction on database 'default'"):
            run(job)


class Backend(TestCase):
    def test_a_result_has_the_value_and_the_signals_are_sent(self) -> None:
        result = finished(mail.send.using(queue_name="mail", priority=7).enqueue("ann", copies=2))
        self.assertEqual(result.return_value, ["ann", 2, 1, result.id])
        self.assertEqual(result.worker_ids, ["django"])
        self.assertLessEqual(result.started_at, result.finished_at)
        found = mail.send.get_result(result.id)
        self.assertEqual((found.args, found.kwargs, found.task.queue_name), (["ann"], {"copies": 2}, "mail"))
        spec = synod.default_client().get(result.id).spec
        self.assertEqual((spec["queue"], spec["priority"]), ("mail", 7))
        signals = {note.text.split()[1] for note in Note.objects.filter(text__startswith=f"{result.id} ")}
        self.assertEqual(signals, {"READY", "RUNNING", "SUCCESSFUL"})

    def test_a_result_has_its_large_arguments_and_its_large_value(self) -> None:
        address = "x" * 300_000
        found = mail.send.get_result(finished(mail.send.enqueue(address)).id)
        self.assertEqual((found.args, found.return_value), ([address], [address, 1, 1, found.id]))

    def test_an_async_task_uses_the_orm(self) -> None:
        Note.objects.create(text="async")
        self.assertEqual(finished(async_to_sync(mail.count.aenqueue)("async")).return_value, 1)

    def test_an_error_has_its_class_and_traceback(self) -> None:
        [error] = finished(mail.bounce.enqueue()).errors
        self.assertIs(error.exception_class, mail.Bounced)
        self.assertIn('raise Bounced("no such address")', error.traceback)

    def test_a_traceback_has_all_causes_and_none_of_the_tasks_output(self) -> None:
        for characters_before in (0, 10_000):
            [error] = finished(mail.bounce_with_cause.enqueue(characters_before)).errors
            self.assertRegex(
                error.traceback,
                r"(?s)\AOSError: a cause without frames\n.*direct cause.*KeyError: 'ann'\n.*During handling"
                r".*LookupError: no mailbox\n.*direct cause.*Bounced: no such address\n\Z",
            )
            self.assertNotIn("unrelated output", error.traceback)

    def test_a_traceback_that_is_cut_says_so_and_names_the_causes(self) -> None:
        [error] = finished(mail.bounce_with_cause.enqueue(message_characters=5_000)).errors
        self.assertIs(error.exception_class, mail.Bounced)
        self.assertIn("caused by LookupError: no mailbox", error.traceback)
        self.assertIn("only in the job's log", error.traceback)

    def test_the_checks_have_the_same_rules_for_names_as_the_cluster(self) -> None:
        def is_accepted(queue: str, handler: str) -> bool:
            try:
                synod.default_client().submit({"queue": queue, "handler": {"handler": handler}})
            except synod.InvalidArgumentError:
                return False
            return True

        names = ["a", "9.a_b-C", "a b", "_a", "-a", "a:b", "a/b", "a,b", "ä", "a\n"]
        for name in [*names, *("a" * length for length in (64, 65, 128, 129))]:
            with self.subTest(name):
                self.assertEqual(QUEUE_NAME.accepts(name), is_accepted(name, "absent"))
                self.assertEqual(HANDLER_NAME.accepts(name), is_accepted("default", name))

    def test_a_deferred_task_waits_and_can_be_cancelled(self) -> None:
        result = mail.send.using(run_after=timezone.now() + timedelta(days=1)).enqueue("ann")
        self.assertEqual(synod.default_client().get(result.id).state, "waiting")
        self.assertEqual(mail.send.get_result(result.id).status, "READY")
        synod.default_client().cancel(result.id)
        self.assertEqual(finished(result).status, "FAILED")
        self.assertIs(result.errors[0].exception_class, synod.JobFailedError)

    def test_the_worker_offers_only_declared_tasks_in_its_queues(self) -> None:
        run(writing.describe_state.job())
        [worker] = synod.default_client().workers()
        offered = [name for name in worker.handlers if not name.startswith("notes.tasks.")]
        tasks = ("bounce", "bounce_with_cause", "count", "count_behind_wrapper", "send")
        names = [f"notes.mail.{name}{queue}" for name in tasks for queue in ("", ":mail")]
        self.assertEqual(offered, names)

    def test_other_ids_have_no_result(self) -> None:
        other = synod.default_client().submit({"handler": {"handler": "notes.mail.undeclared"}})
        for job_id in (other, "j999999", "not an id", ""):
            with self.subTest(job_id), self.assertRaises(TaskResultDoesNotExist):
                mail.send.get_result(job_id)
