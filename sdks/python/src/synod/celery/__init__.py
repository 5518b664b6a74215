"""Runs a Celery application on Synod, without a change to its tasks.

    broker_url = "synod://"
    broker_transport = "synod.celery:Transport"

Then start `celery -A proj synod-worker` in place of `celery -A proj worker`.
"""

from synod.celery._transport import Transport

__all__ = ["Transport"]
