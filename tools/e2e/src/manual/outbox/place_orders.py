"""A management command that enqueues a job for each order in its JSON argument, each in a transaction of its own."""

import json
from datetime import datetime, timedelta, timezone

import synod
from django.core.management.base import BaseCommand
from django.db import connection, transaction
from outbox.models import enqueue


@synod.task(timeout=timedelta(seconds=90.5))
def receipt(order: int, note: str) -> None:
    pass


class Command(BaseCommand):
    def add_arguments(self, parser):
        parser.add_argument("orders", type=json.loads)

    def handle(self, *args, orders, **options):
        for order in orders:
            task = receipt.with_options(queue=order["queue"], run_at=datetime(2100, 1, 1, tzinfo=timezone.utc))
            with transaction.atomic(), connection.cursor() as cursor:
                enqueue(task.job(order["id"], "thé\0茶"))
                # A test holds this lock to delay the commit.
                cursor.execute("SELECT pg_advisory_xact_lock(%s)", [order["id"]])
                transaction.set_rollback(order.get("rollBack", False))
