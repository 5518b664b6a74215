"""The Celery application of the stored clusters. As a script, it sends their tasks."""

import os
import sys
from pathlib import Path

from celery import Celery

DAY_SECONDS = 86_400

# A retry is stored with its traceback, which would name this machine's paths.
sys.tracebacklimit = 0

app = Celery(broker="synod://")
# A released library, which needs this setting, runs this application too.
app.conf.broker_transport = "synod.celery:Transport"


def record(effect):
    with Path(os.environ["STORED_CLUSTER"], "effects").open("a") as effects:
        effects.write(f"celery {effect}\n")


@app.task(name="add")
def add(left, right):
    record(f"add {left} {right}")
    return left + right


@app.task(name="retry_once", bind=True)
def retry_once(self, word):
    record(f"{word} after {self.request.retries} retries")
    if self.request.retries == 0:
        raise self.retry(countdown=DAY_SECONDS)


if __name__ == "__main__":
    if sys.argv[1] == "started":
        add.delay(1, 1)
        retry_once.delay(word="grüße")
    else:
        add.apply_async((2, 2), priority=3)
        add.apply_async((3, 3), countdown=DAY_SECONDS)
        (add.s(4, 4) | add.s(5)).delay()
