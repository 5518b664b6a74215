"""Runs a Celery application on Synod, without a change to its tasks.

    broker_url = "synod://a:7401,b:7401,c:7401"

Then start `celery -A proj synod-worker` in place of `celery -A proj worker`.
"""

from synod.celery._transport import Transport

__all__ = ["Transport"]
