"""Parses the broker's URL, such as `synod://a:7401,b:7401?limit_key=shop.keys.customer&queue_prefix=shop`.

No error shows the URL, because one that was meant for another broker may have a password.
"""

import re
from dataclasses import dataclass
from urllib.parse import parse_qsl

from celery.exceptions import ImproperlyConfigured

SCHEME = "synod://"
OWN_OPTIONS = ("queue_prefix", "limit_key", "inherit_limit_key", "priority_order")
"""The transport options that the URL can set too."""

_DEFAULT_PORT = 7401
_MAX_PORT = 65_535
_ADDRESS = re.compile(r"(?P<host>[\w.-]+|\[[0-9A-Fa-f:.]+\])(?::(?P<port>[0-9]{1,5}))?")
_BOOLEANS = {"true": True, "1": True, "false": False, "0": False}


@dataclass(frozen=True)
class BrokerUrl:
    addresses: list[str]
    """Each coordinator as `host:port`. The list is empty if the URL leaves the cluster to the default client."""
    has_path: bool
    options: dict[str, object]


def parse_broker_url(url: str) -> BrokerUrl:
    """Raises ImproperlyConfigured unless the text is a valid URL of Synod."""
    if not url.startswith(SCHEME):
        raise ImproperlyConfigured(
            f"Set broker_url, and any broker_read_url or broker_write_url, to a URL such as {SCHEME}a:7401,b:7401, and "
            "remove another broker's broker_transport. Variables such as CELERY_BROKER_URL override these settings."
        )
    if "@" in url:
        raise ImproperlyConfigured(
            "Remove the user and password from the broker's URL, which ends up in logs. Give a token in SYNOD_TOKEN."
        )
    location, _, query = url.removeprefix(SCHEME).partition("?")
    hosts, _, path = location.partition("/")
    addresses = [_address(host) for host in hosts.split(",")] if hosts else []
    return BrokerUrl(addresses, has_path=bool(path), options=_options(query))


def _address(text: str) -> str:
    if match := _ADDRESS.fullmatch(text):
        port = int(match["port"] or _DEFAULT_PORT)
        if 0 < port <= _MAX_PORT:
            return f"{match['host']}:{port}"
    raise ImproperlyConfigured(
        "The broker's URL has an invalid host or port. Give the coordinators' gRPC addresses with commas between "
        f"them, as in {SCHEME}a:7401,b:7401, and put an IPv6 address in brackets."
    )


def _options(query: str) -> dict[str, object]:
    if any(field and "=" not in field for field in query.split("&")):
        raise ImproperlyConfigured("Write each parameter of the broker's URL as NAME=VALUE, with & between them.")
    options: dict[str, object] = {}
    for name, text in parse_qsl(query, keep_blank_values=True):
        if name not in OWN_OPTIONS:
            raise ImproperlyConfigured(
                f"Synod's URL has no parameter {name!r}. Its parameters are {', '.join(OWN_OPTIONS)}. "
                "Give a token or a certificate in variables such as SYNOD_TOKEN and SYNOD_TLS_CA."
            )
        if name in options:
            raise ImproperlyConfigured(f"The broker's URL has the parameter {name} twice: remove one.")
        options[name] = _option_value(name, text)
    return options


def _option_value(name: str, text: str) -> object:
    """An invalid value stays text, and is refused like the same value in `broker_transport_options`."""
    if name == "inherit_limit_key":
        return _BOOLEANS.get(text.lower(), text)
    if name == "limit_key":
        return text or None
    return text
