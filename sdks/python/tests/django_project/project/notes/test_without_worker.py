import os
from datetime import timedelta
from functools import partial
from typing import Any
from unittest import mock

from django.core import checks
from django.core.exceptions import ImproperlyConfigured, SynchronousOnlyOperation
from django.db import transaction
from django.test import SimpleTestCase, TestCase, TransactionTestCase, override_settings
from django.utils import translation

import synod
from synod.django import submit_on_commit
from synod.testing import TestClient

from . import mail
from .models import Note
from .tasks import async_steps, writing


@override_settings(SYNOD={"EAGER": True})
class EagerMode(TestCase):
    def test_a_task_runs_at_once_in_the_transaction_of_the_test(self) -> None:
        Note.objects.create(text="first")
        self.assertEqual(synod.default_client().result(writing.write.delay(["second"])), 2)
        self.assertEqual(synod.default_client().result(writing.count.delay("first")), 1)
        self.assertEqual(synod.default_client().result(writing.count_behind_wrapper.delay("first")), 1)

    def test_a_step_is_refused_inside_the_atomic_block_of_its_task_but_not_of_its_caller(self) -> None:
        with self.assertRaisesMessage(synod.JobFailedError, "inside transaction.atomic"):
            writing.write_in_step.delay("refused", is_step_inside=True)
        with transaction.atomic():
            writing.write_in_step.delay("accepted", is_step_inside=False)
        self.assertEqual([note.text for note in Note.objects.all()], ["accepted"])

    def test_an_async_step_inside_atomic_is_refused_before_it_runs(self) -> None:
        for task in (async_steps.inside_blocking_atomic, async_steps.inside_async_atomic):
            with self.subTest(task.name), self.assertRaisesMessage(synod.JobFailedError, "inside transaction.atomic"):
                task.delay("refused")
        self.assertNotIn("refused", async_steps.started_steps)

    def test_an_async_step_is_not_refused_for_a_block_of_the_tasks_caller_or_of_another_step(self) -> None:
        async_steps.beside_atomic_of_other_step.delay()
        with transaction.atomic():
            async_steps.after_atomic.delay("accepted")
        self.assertEqual([note.text for note in Note.objects.all()], ["accepted"])

    async def test_an_async_test_shares_its_transaction_too(self) -> None:
        await Note.objects.acreate(text="first")
        self.assertEqual(synod.default_client().result(await writing.write.adelay(["second"])), 2)
        self.assertEqual((await mail.count.aenqueue("second")).return_value, 1)
        with self.assertRaisesMessage(RuntimeError, "adelay"):
            writing.write.delay([])
        with self.assertRaisesMessage(SynchronousOnlyOperation, "adelay"):
            writing.write.delay_on_commit([])

    async def test_a_block_gives_its_limit_key_to_the_tasks_of_async_code(self) -> None:
        with synod.limit_key("acme"):
            job_ids = [await writing.write.adelay([]), (await mail.count.aenqueue("first")).id]
        self.assertEqual([synod.default_client().get(job_id).spec["limit_key"] for job_id in job_ids], ["acme"] * 2)

    def test_a_setting_lets_tasks_inherit_limit_keys(self) -> None:
        @synod.task(limit_key="acme")
        def parent() -> str | None:
            return synod.default_client().get(writing.write.delay([])).spec.get("limit_key")

        for option, key in [(None, None), (True, "acme")]:
            with override_settings(SYNOD={"EAGER": True, "INHERIT_LIMIT_KEY": option}):
                self.assertEqual(synod.default_client().result(parent.delay()), key)

    def test_the_exception_of_the_last_try_reaches_the_caller(self) -> None:
        with self.assertRaises(KeyError):
            writing.fail.with_options(on_failure=writing.write.job(["failed"])).delay()
        self.assertEqual([note.text for note in Note.objects.order_by("pk")], ["tried", "tried", "failed"])

    def test_a_durable_task_runs_until_it_needs_a_signal_and_goes_on_when_it_gets_one(self) -> None:
        @synod.task
        def approve() -> None:
            context = synod.current_context()
            context.call("ask", writing.write.job(["asked"]))
            context.sleep("cool-off", timedelta(days=3))
            with transaction.atomic():
                Note.objects.create(text="once")
                Note.objects.create(text=context.wait_for_signal("answer", timeout=timedelta(days=7)))

        job_id = approve.delay()
        self.assertEqual([note.text for note in Note.objects.all()], ["asked"])
        synod.default_client().signal(f"{job_id}.answer", "yes")
        self.assertEqual([note.text for note in Note.objects.order_by("pk")], ["asked", "once", "yes"])

    def test_a_group_raises_the_exception_that_has_failed_it(self) -> None:
        @synod.task(retry_for=(OSError,))
        def recover() -> None:
            if synod.current_context().attempt == 1:
                raise OSError

        with self.assertRaises(KeyError):
            synod.group([writing.fail.job(), recover.job()]).delay()

    async def test_async_code_submits_a_group(self) -> None:
        job_id = await synod.group([writing.write.job(["member"])], then=writing.count.job("member")).adelay()
        self.assertEqual(synod.default_client().result(job_id), 1)

    def test_an_idempotency_key_suppresses_a_second_job(self) -> None:
        for _ in range(2):
            writing.write.with_options(idempotency_key="shared by two tests").delay([])
        self.assertEqual(Note.objects.count(), 1)

    def test_an_idempotency_key_of_another_test_suppresses_nothing(self) -> None:
        writing.write.with_options(idempotency_key="shared by two tests").delay([])
        self.assertEqual(Note.objects.count(), 1)

    def test_arguments_and_return_values_may_be_as_large_as_with_a_value_store(self) -> None:
        result = mail.send.enqueue("x" * 300_000)
        self.assertEqual(result.return_value, ["x" * 300_000, 1, 1, result.id])

    def test_a_job_that_a_cluster_refuses_is_refused(self) -> None:
        with self.assertRaisesMessage(synod.InvalidArgumentError, "67108864"):
            writing.write.delay(["x" * 2**26])
        with self.assertRaisesMessage(synod.InvalidArgumentError, "unique_key"):
            synod.group([writing.write.with_options(unique_key="one").job([])]).delay()

    def test_a_task_does_not_get_the_language_of_its_caller(self) -> None:
        with translation.override("de"):
            self.assertEqual(synod.default_client().result(writing.describe_state.delay())[0], "en-us")
            self.assertEqual(translation.get_language(), "de")

    def test_the_arguments_are_copied_before_the_commit(self) -> None:
        words = ["early"]
        with self.captureOnCommitCallbacks(execute=True):
            writing.write.delay_on_commit(words)
            words.append("late")
            self.assertFalse(Note.objects.exists())
        self.assertEqual(Note.objects.get().text, "early")

    def test_the_backend_awaits_the_coroutine_that_a_plain_wrapper_returns(self) -> None:
        Note.objects.create(text="first")
        self.assertEqual(mail.count_behind_wrapper.enqueue("first").return_value, 1)

    def test_the_backend_puts_an_exception_into_the_result(self) -> None:
        with self.assertLogs(level="ERROR"):
            result = mail.bounce.enqueue()
        self.assertIs(result.errors[0].exception_class, mail.Bounced)
        statuses = [note.text.split()[1] for note in Note.objects.order_by("pk")]
        self.assertEqual(statuses, ["READY", "RUNNING", "FAILED"])

    def test_the_traceback_in_a_result_has_all_causes(self) -> None:
        with self.assertLogs(level="ERROR"):
            [error] = mail.bounce_with_cause.enqueue().errors
        self.assertRegex(error.traceback, r"(?s)\AOSError.*KeyError: 'ann'.*LookupError: no mailbox.*Bounced: no such")


@override_settings(SYNOD={"EAGER": True})
class EagerJobsOfTwoTests(SimpleTestCase):
    shared_id: str

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.shared_id = synod.default_client().submit({"handler": {"handler": "remote"}})

    def test_a_test_sees_only_its_own_jobs_and_those_of_its_class(self) -> None:
        client = synod.default_client()
        self.assertEqual([job.job_id for job in client.list()], [self.shared_id])
        self.assertFalse(client.submit({"handler": {"handler": "remote"}, "unique_key": "one"}).duplicate)

    def test_the_jobs_and_unique_keys_of_another_test_are_gone(self) -> None:
        self.test_a_test_sees_only_its_own_jobs_and_those_of_its_class()


class OnCommit(TransactionTestCase):
    databases = "__all__"

    def setUp(self) -> None:
        self.jobs = TestClient()
        self.addCleanup(synod.set_default_client, synod.set_default_client(self.jobs))

    def submitted(self) -> int:
        return len(list(self.jobs.list()))

    def test_without_a_transaction_the_job_is_submitted_at_once(self) -> None:
        writing.write.delay_on_commit([])
        self.assertEqual(self.submitted(), 1)

    def test_a_callback_has_the_limit_key_of_its_block_although_the_commit_comes_later(self) -> None:
        with synod.limit_key("outer"), transaction.atomic():
            with synod.limit_key("acme"):
                writing.write.delay_on_commit([])
                transaction.on_commit(partial(mail.send.enqueue, "ann"))
            with synod.limit_key(None):
                transaction.on_commit(lambda: writing.write.delay([]))
            writing.write.delay_on_commit([])
        with transaction.atomic():
            with synod.limit_key("globex"):
                writing.write.delay_on_commit([])
            writing.write.delay_on_commit([])
        keys = [job.spec.get("limit_key") for job in self.jobs.list(oldest_first=True)]
        self.assertEqual(keys, ["acme", "acme", None, "outer", "globex", None])

    def test_a_large_payload_is_refused_before_the_commit_unless_the_cluster_has_a_value_store(self) -> None:
        refusal = synod.ConflictError("set --value-store", reason="NO_VALUE_STORE")
        with transaction.atomic():
            with (
                mock.patch.object(self.jobs, "upload_value", side_effect=refusal),
                self.assertRaisesMessage(synod.InvalidPayload, "--value-store"),
            ):
                writing.write.delay_on_commit(["x" * 300_000])
            writing.write.delay_on_commit(["x" * 300_000])
        self.assertEqual(self.submitted(), 1)

    def test_a_transaction_that_is_managed_by_hand_is_refused(self) -> None:
        transaction.set_autocommit(False)
        self.addCleanup(transaction.set_autocommit, True)
        with self.assertRaises(transaction.TransactionManagementError):
            writing.write.delay_on_commit([])
        self.assertEqual(self.submitted(), 0)

    def test_a_rolled_back_savepoint_submits_nothing(self) -> None:
        with transaction.atomic(), transaction.atomic():
            writing.write.delay_on_commit([])
            transaction.set_rollback(True)
        self.assertEqual(self.submitted(), 0)

    def test_a_group_is_checked_at_once_and_waits_for_the_commit(self) -> None:
        with transaction.atomic():
            synod.group([writing.write.job([])]).delay_on_commit()
            with self.assertRaises(synod.InvalidPayload):
                synod.group([writing.write.job(["x" * 2**26])]).delay_on_commit()
            self.assertEqual(self.submitted(), 0)
        self.assertEqual(self.submitted(), 1)

    def test_a_test_client_runs_the_tasks_of_the_backend(self) -> None:
        result = mail.send.enqueue("ann")
        self.jobs.drain()
        self.assertEqual(mail.send.get_result(result.id).status, "SUCCESSFUL")

    def test_the_job_waits_for_all_databases(self) -> None:
        for rolls_back in (True, False):
            with transaction.atomic(using="other"):
                with transaction.atomic():
                    writing.write.delay_on_commit([])
                self.assertEqual(self.submitted(), 0)
                transaction.set_rollback(rolls_back, using="other")
        self.assertEqual(self.submitted(), 1)

    def test_a_bad_job_is_refused_before_the_commit(self) -> None:
        wrong: Any = 7
        with transaction.atomic():
            for words in (wrong, ["x" * 2**26]):
                with self.assertRaises(synod.InvalidPayload):
                    writing.write.delay_on_commit(words)

    def test_a_failed_submission_is_raised_unless_it_is_robust(self) -> None:
        synod.set_default_client(client := synod.Client())
        client.close()
        for robust in (True, False):
            events: list[str] = []
            with self.assertLogs("synod.django", "ERROR") as logs:
                try:
                    with transaction.atomic():
                        Note.objects.create(text=str(robust))
                        submit_on_commit(writing.write.job([]), robust=robust)
                        transaction.on_commit(partial(events.append, "later callback"))
                except synod.SynodError:
                    events.append("error")
            self.assertEqual(events, ["later callback" if robust else "error"])
            self.assertIn("notes.tasks.writing.write was not submitted", logs.output[0])
        self.assertEqual(Note.objects.count(), 2)

    def test_the_backend_warns_inside_a_transaction(self) -> None:
        with transaction.atomic(), self.assertWarnsMessage(synod.SynodWarning, "on_commit"):
            mail.send.enqueue("ann")


@override_settings(SYNOD={"EAGER": True})
class FewerApps(TransactionTestCase):
    available_apps = ("notes",)

    def test_the_backend_works_in_a_test_that_leaves_its_app_out(self) -> None:
        self.assertEqual(mail.send.enqueue("ann").status, "SUCCESSFUL")


class Settings(SimpleTestCase):
    def test_the_checks_name_each_mistake(self) -> None:
        mistakes: list[tuple[dict[str, Any], str]] = [
            ({"SYNOD": {"ADRESS": "127.0.0.1:7401"}}, "Did you mean 'ADDRESS'?"),
            ({"SYNOD": {"EAGER": "False"}}, "True or False"),
            ({"SYNOD": {"DEADLINE": 3}}, "timedelta"),
            ({"SYNOD": {"IMPORTS": "notes.mail"}}, "a list"),
            ({"SYNOD": "127.0.0.1:7401"}, "must be a dict"),
            ({"SYNOD": {"ADDRESS": "127.0.0.1"}}, "host:port"),
            ({"SYNOD_EAGER": True}, "has no effect"),
            ({"CELERY_TASK_ALWAYS_EAGER": True}, "doesn't apply"),
        ]
        self.assertEqual(checks.run_checks(), [])
        for given, advice in mistakes:
            with self.subTest(given), override_settings(**given):
                self.assertIn(advice, "".join(message.msg for message in checks.run_checks(tags=["synod"])))

    @override_settings(SYNOD_ADDRESS="127.0.0.1:7501")
    def test_a_setting_without_effect_is_an_error_unless_it_copies_a_variable(self) -> None:
        self.assertEqual([message.id for message in checks.run_checks() if message.is_serious()], ["synod.E008"])
        with mock.patch.dict(os.environ, SYNOD_ADDRESS="127.0.0.1:7501"):
            self.assertEqual(checks.run_checks(), [])

    def test_a_mistake_stops_a_submission_without_the_checks(self) -> None:
        with override_settings(SYNOD={"eager": True}), self.assertRaisesMessage(ImproperlyConfigured, "'EAGER'"):
            writing.write.delay([])

    @override_settings(SYNOD={"EAGER": True})
    def test_a_default_client_that_is_reset_has_the_settings(self) -> None:
        synod.set_default_client(None)
        self.assertIsInstance(synod.default_client(), TestClient)

    def test_the_default_client_follows_the_setting(self) -> None:
        before = synod.default_client()
        with override_settings(SYNOD={"DEADLINE": timedelta(seconds=2)}):
            self.assertEqual(synod.default_client()._calls.deadline_seconds, 2)
        self.assertIs(synod.default_client(), before)
