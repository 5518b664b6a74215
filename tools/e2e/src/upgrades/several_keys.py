"""Makes each call that names several unique keys, and prints what it has selected, or "refused"."""

import json
import uuid
from collections.abc import Callable

import synod
from celery import Celery


def outcome_of(call: Callable[[], object]) -> object:
    try:
        return call()
    except synod.SynodError:
        return "refused"


queue = f"keys-{uuid.uuid4().hex}"
app = Celery(broker="synod://")
client = synod.default_client()
first, second, _spared = (app.send_task("never_run", countdown=86_400, queue=queue).id for _ in range(3))

outcomes = {
    "listed": outcome_of(lambda: len(list(client.list(queue=queue, unique_keys=[first])))),
    "counted": outcome_of(lambda: client.count(queue=queue, unique_keys=[first]).total),
    "cancelled": outcome_of(lambda: len(client.cancel_many(queue=queue, unique_keys=[first]).job_ids)),
    "revoked": outcome_of(lambda: app.control.revoke([second])),
    "left": client.count(queue=queue, states=["waiting"]).total,
}
print(json.dumps(outcomes))
