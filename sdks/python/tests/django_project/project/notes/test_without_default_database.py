"""These cases need settings in which `DATABASES["default"]` is empty."""

from django.db import transaction
from django.test import SimpleTestCase, TestCase, TransactionTestCase

import synod
from synod.testing import TestClient

from .tasks import writing


class WithTestClient(SimpleTestCase):
    def setUp(self) -> None:
        self.jobs = TestClient()
        self.addCleanup(synod.set_default_client, synod.set_default_client(self.jobs))

    def submitted(self) -> int:
        return len(list(self.jobs.list()))


class WithoutQueries(WithTestClient):
    def test_a_job_is_submitted_at_once_without_any_connection(self) -> None:
        writing.write.delay_on_commit([])
        self.assertEqual(self.submitted(), 1)


class WithCommits(WithTestClient, TransactionTestCase):
    databases = {"other"}  # noqa: RUF012

    def test_a_job_waits_for_the_database_that_has_a_transaction(self) -> None:
        for rolls_back in (True, False):
            with transaction.atomic(using="other"):
                writing.write.delay_on_commit([])
                self.assertEqual(self.submitted(), 0)
                transaction.set_rollback(rolls_back, using="other")
        self.assertEqual(self.submitted(), 1)

    def test_a_transaction_that_is_managed_by_hand_is_refused(self) -> None:
        transaction.set_autocommit(False, using="other")
        self.addCleanup(transaction.set_autocommit, True, using="other")
        with self.assertRaises(transaction.TransactionManagementError):
            writing.write.delay_on_commit([])


class InTestCase(WithTestClient, TestCase):
    databases = {"other"}  # noqa: RUF012

    def test_a_test_captures_the_job_on_its_own_database(self) -> None:
        with self.captureOnCommitCallbacks(using="other", execute=True):
            writing.write.delay_on_commit([])
            self.assertEqual(self.submitted(), 0)
        self.assertEqual(self.submitted(), 1)
