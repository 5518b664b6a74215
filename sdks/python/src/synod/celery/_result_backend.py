"""Refuses `synod://` as the result backend, which it becomes in settings that say `result_backend = broker_url`."""

from typing import Any

from celery.exceptions import ImproperlyConfigured

from synod.celery._broker_url import SCHEME

_KEEP_THE_OLD_ONE = (
    "Synod is a broker, and not a result backend. Keep the old result backend: set result_backend, or the variable "
    "CELERY_RESULT_BACKEND, to the URL that it had before, instead of copying the broker's URL."
)


class RefusedBackend:
    """Celery finds this class through an entry point, and would otherwise report an unknown module."""

    def __init__(self, *_: object, **__: object) -> None:
        raise ImproperlyConfigured(_KEEP_THE_OLD_ONE)


def check_result_backend(app: Any) -> None:
    """A task that ignores its result is sent before Celery creates the backend, so senders check the setting first."""
    if str(app.backend_cls or app.conf.result_backend).startswith(SCHEME):
        raise ImproperlyConfigured(_KEEP_THE_OLD_ONE)
