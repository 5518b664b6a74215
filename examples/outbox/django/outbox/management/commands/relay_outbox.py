import logging
import time
from datetime import timedelta

import synod
from django.core.management.base import BaseCommand
from django.db import transaction
from django.db.models.functions import Now

from outbox import job_json
from outbox.models import OutboxRow

KEY_LIFETIME = timedelta(days=7)
# An older row may have a job whose key the cluster has forgotten. The hour allows for a slow submission.
MAX_AGE = KEY_LIFETIME - timedelta(hours=1)
RETRY_DELAY = timedelta(minutes=1)
POLL_INTERVAL_SECONDS = 0.2

logger = logging.getLogger(__name__)


class Command(BaseCommand):
    help = "Submits the jobs in the outbox, until it is stopped."

    def handle(self, *args: object, **options: object) -> None:
        while True:
            if row := claim_row():
                relay(row)
            else:
                time.sleep(POLL_INTERVAL_SECONDS)


@transaction.atomic
def claim_row() -> OutboxRow | None:
    """Takes the next due row and postpones it, so that the row is tried again unless this relay deletes it."""
    due = OutboxRow.objects.filter(next_try_at__lte=Now()).order_by("next_try_at")
    row = due.select_for_update(skip_locked=True).first()
    if row:
        OutboxRow.objects.filter(id=row.id).update(next_try_at=Now() + RETRY_DELAY)
    return row


def relay(row: OutboxRow) -> None:
    stored = OutboxRow.objects.filter(id=row.id)
    if stored.filter(created_at__lt=Now() - MAX_AGE).exists():
        logger.error("outbox row %s is too old to submit safely: check whether its job has run", row.id)
        stored.update(next_try_at=None)
        return

    try:
        job = job_json.loads(row.job)
        synod.default_client().submit(job, idempotency_key=str(row.id), idempotency_key_lifetime=KEY_LIFETIME)
    except Exception as error:
        logger.error("outbox row %s will be tried again: %r", row.id, error)
        stored.update(last_error=repr(error))
        return
    # If the relay dies here, the next try repeats the key, and the cluster creates no second job.
    stored.delete()
