"""An application that several stages run with the same tasks and queues. Its URL is in CELERY_BROKER_URL."""

import os
from typing import Any

from celery import Celery

app = Celery("stages", backend=f"file://{os.getcwd()}", set_as_current=False)
app.conf.task_default_queue = "mail"


def customer(name: str, args: Any, kwargs: dict[str, Any]) -> str:
    return "acme"


@app.task(name="report", bind=True, shared=False)
def report(self: Any, *earlier: object) -> list[str]:
    if not self.request.retries:
        raise self.retry(countdown=0)
    return [os.environ["STAGE"], self.request.delivery_info["routing_key"], self.request.hostname]
