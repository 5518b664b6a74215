"""Runs a Celery application on Synod, without a change to its tasks.

    broker_url = "synod://"
    broker_transport = "synod.celery:Transport"

Then start `python -m synod worker --celery proj.celery:app` in place of `celery worker`.
"""

from synod.celery._transport import Transport

__all__ = ["Transport"]
