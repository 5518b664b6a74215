"""Sends Celery tasks after the first line that it reads, and revokes them after the second. No worker runs."""

import os

from celery import Celery, group

COUNT = 900

# Synod 0.8 needs the name of its transport beside the broker's URL.
app = Celery(broker_transport=os.getenv("CELERY_BROKER_TRANSPORT"))


@app.task
def nothing() -> None:
    pass


input()
results = group(nothing.s().set(countdown=3_000) for _ in range(COUNT + 1)).delay().results
task_ids = [result.id for result in results]
# The first revocation opens the connection for control commands.
app.control.revoke(task_ids.pop())
print("sent", flush=True)

input()
app.control.revoke(task_ids)
print("revoked", flush=True)

# The process must stay until its CPU time has been read.
input()
