"""A Celery application whose worker knows its queue, but none of the sender's bindings."""

import os
from typing import Any

from celery import Celery, group

app = Celery(broker="synod://", backend=f"file://{os.getcwd()}", set_as_current=False)


def report_route(self: Any) -> list[str]:
    if not self.request.retries:
        raise self.retry(countdown=0)
    group(app.signature("member", queue="sent-by-task") for _ in range(5)).delay()
    return [self.request.delivery_info["exchange"], self.request.delivery_info["routing_key"]]


app.task(report_route, name="report_route", bind=True, shared=False)
