import uuid
from typing import Any

import synod
from django.db import models
from django.db.models.functions import Now

from outbox import job_json


class OutboxRow(models.Model):
    # The idempotency key. A sequence would repeat its numbers in another database, or after a restore.
    id = models.UUIDField(primary_key=True, default=uuid.uuid4)
    job = models.TextField()
    created_at = models.DateTimeField()
    # Null if the row is too old to be submitted safely.
    next_try_at = models.DateTimeField(null=True, db_index=True)
    last_error = models.TextField(blank=True)

    class Meta:
        db_table = "outbox"


def enqueue(job: synod.HandlerJob[Any]) -> None:
    """Stores a job for the relay, in the current transaction of the default database."""
    OutboxRow.objects.create(job=job_json.dumps(job), created_at=Now(), next_try_at=Now())
