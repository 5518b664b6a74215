"""Connects Synod to a Django project when Django starts."""

from collections.abc import Callable
from typing import Any

from asgiref.sync import sync_to_async
from django.apps import AppConfig
from django.core.signals import setting_changed

import synod
from synod import _default_client
from synod.django import _checks, _settings

_replaced_clients: list[Callable[[], "synod.Client"]] = []
"""For each `override_settings(SYNOD=...)` that is in force, the default client from before it."""


class SynodConfig(AppConfig):
    name = "synod.django"
    label = "synod"
    verbose_name = "Synod"
    has_started = False
    """Unlike `apps.is_installed`, this stays true in a test that limits its `available_apps`."""

    def __init__(self, app_name: str, app_module: Any) -> None:
        super().__init__(app_name, app_module)
        SynodConfig.has_started = True
        # Models and other apps may use the default client before `ready`.
        if not _default_client.worker_connection:
            _default_client.use_settings(_create_client)

    def ready(self) -> None:
        _checks.register()
        if _default_client.worker_connection:
            # This is a worker's process, whose default client already leads to the worker's cluster.
            from synod.django import _connections

            _connections.install()
        else:
            _default_client.run_blocking = _run_blocking
            setting_changed.connect(_follow_setting)
            _isolate_eager_tests()


def _isolate_eager_tests() -> None:
    if _settings.is_eager():
        from synod.django._eager import isolate_tests

        isolate_tests()


def _create_client() -> "synod.Client":
    if _settings.read().get("EAGER"):
        from synod.django._eager import EagerClient

        return EagerClient()
    return synod.Client(**{"address": _default_client.broker_addresses, **_settings.client_arguments()})


async def _run_blocking(function: Callable[..., Any], /, *args: Any) -> Any:
    """An eager task must run in Django's thread for synchronous code, because that has the test's transaction."""
    is_eager = bool(_settings.read().get("EAGER"))
    return await sync_to_async(function, thread_sensitive=is_eager)(*args)


def _follow_setting(*, setting: str, enter: bool = True, **_: Any) -> None:
    if setting != "SYNOD":
        return
    if enter:
        _replaced_clients.append(synod.set_default_client(None))
        _isolate_eager_tests()
    else:
        synod.set_default_client(_replaced_clients.pop() if _replaced_clients else None)
