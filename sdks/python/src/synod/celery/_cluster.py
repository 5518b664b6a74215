"""The cluster and the queue prefix of this process.

All of its Celery applications share the default client, the routes and the worker, so they must agree on both. The
first connection decides, and a connection that disagrees is refused.
"""

import os
from collections.abc import Sequence

from celery.exceptions import ImproperlyConfigured

import synod
from synod import _default_client
from synod.celery._broker_settings import BrokerSettings, check_url_path
from synod.client._http import Endpoint
from synod.client._settings import resolve_settings

_chosen: dict[str, str] = {}
"""Has the key `queue_prefix` from the first connection on. `setdefault` lets threads race without a lock."""


def queue_prefix() -> str:
    """Returns the prefix that `join_cluster` has set. It is empty for an application without one."""
    return _chosen.get("queue_prefix", "")


def join_cluster(settings: BrokerSettings) -> None:
    """Points the default client at the URL's hosts, and sets the queue prefix. It makes no call to the cluster.

    Raises ImproperlyConfigured if the process already uses another cluster or prefix.
    """
    check_url_path(settings)
    if settings.url.addresses:
        _use_addresses(settings.url.addresses)
    elif _default_client.broker_addresses and (variable := os.environ.get("SYNOD_ADDRESS", "").strip()):
        _check_same_cluster(_default_client.broker_addresses, _endpoints(variable), "another URL without hosts")
    wanted = settings.queue_prefix or ""
    if (chosen := _chosen.setdefault("queue_prefix", wanted)) != wanted:
        raise ImproperlyConfigured(
            f"A process can have only one queue_prefix, but this one has {chosen!r} and {wanted!r}. Give all of its "
            "Celery applications and broker URLs the same prefix, or run the applications in separate processes."
        )


def is_same_cluster(addresses: Sequence[str], others: Sequence[str]) -> bool:
    """Two lists of coordinators count as one cluster if they share an address."""
    return bool(_locations(_endpoints(addresses)) & _locations(_endpoints(others)))


def _use_addresses(addresses: list[str]) -> None:
    previous = _default_client.broker_addresses
    _default_client.broker_addresses = previous or addresses
    try:
        _check_default_client(addresses)
    except ImproperlyConfigured:
        _default_client.broker_addresses = previous
        raise


def _check_default_client(addresses: list[str]) -> None:
    try:
        client = synod.default_client()
    except synod.InvalidArgumentError as error:
        raise ImproperlyConfigured(
            f"Can't use the hosts of the broker's URL: {error}. "
            "With Celery, give such options in variables, such as SYNOD_TLS_CA or SYNOD_INSECURE=true."
        ) from error
    # A test client or Django's eager client stands in for any cluster.
    if type(client) is synod.Client:
        _check_same_cluster(addresses, client._calls.settings.endpoints, "synod.default_client()")


def _check_same_cluster(addresses: Sequence[str], endpoints: Sequence[Endpoint], user: str) -> None:
    if not _locations(_endpoints(addresses)) & _locations(endpoints):
        raise ImproperlyConfigured(
            f"A process can use only one cluster, but a broker's URL names {','.join(addresses)}, and {user} leads to "
            f"{','.join(endpoint.url for endpoint in endpoints)}. Give the same coordinators in all broker URLs and "
            "in Synod's own settings, or run the applications in separate processes."
        )


def _endpoints(addresses: str | Sequence[str]) -> Sequence[Endpoint]:
    return resolve_settings(addresses, token="", tls_ca="", tls_cert="", tls_key="", insecure=True).endpoints


def _locations(endpoints: Sequence[Endpoint]) -> set[tuple[str, int]]:
    return {("127.0.0.1" if it.host == "localhost" else it.host, it.port) for it in endpoints}
