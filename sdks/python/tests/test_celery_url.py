"""The broker's URL, without a cluster. tests/worker/test_celery_prefixes.py has what needs workers."""

import os
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

import pytest
from celery import Celery
from celery.exceptions import ImproperlyConfigured

import synod
from synod.celery._broker_settings import broker_settings
from synod.celery._messages import queue_label, queue_name
from synod.celery._settings import check_settings
from synod.testing.cluster import is_setting

SEPARATING_SETTINGS: list[dict[str, Any]] = [
    {"broker_url": "synod:///2"},
    {"broker_url": "synod:///0"},
    {"broker_write_url": "synod:///staging"},
    {"broker_vhost": "staging"},
    {"broker_vhost": 2},
    {"broker_transport_options": {"global_keyprefix": "staging:"}},
    {"broker_transport_options": {"master_name": "staging"}},
    {"broker_transport_options": {"queue_name_prefix": "staging-"}},
]


@pytest.fixture(autouse=True)
def new_process(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Each test starts as a process that has not connected yet. Any call to a cluster fails the test."""
    monkeypatch.setattr("synod.celery._cluster._chosen", {})
    monkeypatch.setattr("synod._default_client.broker_addresses", None)
    monkeypatch.setattr(synod.Client, "count", lambda *_, **__: pytest.fail("the settings were accepted"))
    for name in filter(is_setting, list(os.environ)):
        monkeypatch.delenv(name)
    previous = synod.set_default_client(None)
    yield
    synod.set_default_client(previous)


def app_with(url: object = "synod://", **settings: object) -> Any:
    app = Celery(set_as_current=False)
    app.conf.update({"broker_url": url, **settings})
    return app


def default_urls() -> list[str]:
    return [endpoint.url for endpoint in synod.default_client()._calls.settings.endpoints]


def test_an_application_with_another_broker_loads_only_the_alias() -> None:
    program = """
import sys
from celery import Celery
import kombu.serialization, kombu.transport
Celery(broker="memory://", backend="cache+memory://").send_task("anything")
assert [name for name in sys.modules if name.startswith(("synod", "grpc", "msgspec"))] == ["synod_kombu_alias"]
assert kombu.transport.TRANSPORT_ALIASES["synod"] == "synod.celery:Transport"
assert "synod" not in kombu.serialization.registry._encoders
"""
    subprocess.run([sys.executable, "-c", program], check=True)


def test_broker_transport_may_still_name_the_transport() -> None:
    check_settings(app_with(broker_transport="synod.celery:Transport"))


@pytest.mark.parametrize(
    ("url", "addresses"),
    [
        ("synod://", []),
        ("synod://?queue_prefix=shop", []),
        ("synod://a", ["a:7401"]),
        ("synod://a:7000/", ["a:7000"]),
        ("synod://a:7401,b,10.0.0.3:7403?queue_prefix=shop", ["a:7401", "b:7401", "10.0.0.3:7403"]),
        ("synod://[::1]:7402,[fd00::2],c", ["[::1]:7402", "[fd00::2]:7401", "c:7401"]),
    ],
)
def test_a_url_names_the_coordinators_and_can_be_shown(url: str, addresses: list[str]) -> None:
    app = app_with(url)
    assert broker_settings(app.connection()).url.addresses == addresses
    assert app.connection().clone().as_uri() == url
    assert url in app.bugreport()


def test_a_list_with_one_url_keeps_that_url_for_a_retry() -> None:
    connection = app_with(["synod://a,b?queue_prefix=shop"]).connection()
    connection.as_uri()
    connection.maybe_switch_next()
    assert connection.as_uri() == "synod://a,b?queue_prefix=shop"


@pytest.mark.parametrize(
    ("url", "advice"),
    [
        ("synod://ann:hunter2@a", "SYNOD_TOKEN"),
        ("synod://:hunter2/x@a", "SYNOD_TOKEN"),
        ("synod://a?token=hunter2", "no parameter 'token'"),
        ("synod://a?hunter2", "NAME=VALUE"),
        ("synod://a:port", "invalid host or port"),
        ("synod://a:0", "invalid host or port"),
        ("synod://a:70000", "invalid host or port"),
        ("synod://a,,b", "invalid host or port"),
        ("synod://::1", "in brackets"),
        ("synod://a;synod://b", "with commas"),
        ("synod://;redis://:hunter2@old", "without alternatives"),
        (["synod://", "redis://old"], "without alternatives"),
        ("synod://?queue_prefix=a&queue_prefix=b", "twice"),
        ("synod://?queue_prefix=shop.eu", "is invalid"),
        ("synod://?queue_prefix=shop:", "is invalid"),
        (f"synod://?queue_prefix={'x' * 33}", "is invalid"),
        ("synod://?queue_prefix=celery", "is reserved"),
        ("synod://?inherit_limit_key=maybe", "True or False"),
        ("synod://?priority_order=sqs", '"redis" or "rabbitmq"'),
        ("synod://a.invalid", "SYNOD_TLS_CA"),
    ],
    ids=str,
)
def test_a_sender_refuses_a_wrong_url_without_showing_its_secrets(url: object, advice: str) -> None:
    with pytest.raises(ImproperlyConfigured, match=advice) as raised:
        app_with(url).connection_for_write().connect()
    assert "hunter2" not in str(raised.value)


def test_a_parameter_of_the_url_replaces_the_transport_option() -> None:
    options = {"limit_key": "shop.key", "inherit_limit_key": True, "priority_order": "redis", "queue_prefix": "shop"}
    url = "synod://?limit_key=os.path.join&inherit_limit_key=false&priority_order=rabbitmq&queue_prefix="
    transport = app_with(url, broker_transport_options=options).connection().transport
    assert (transport.key_function, transport.inherit_limit_key, transport.priority_sign) == (os.path.join, False, 1)
    assert transport.settings.queue_prefix == ""
    assert app_with("synod://?limit_key=", broker_transport_options=options).connection().transport.key_function is None


@pytest.mark.parametrize("settings", SEPARATING_SETTINGS, ids=str)
def test_a_sender_refuses_what_kept_it_apart_from_other_applications(settings: dict[str, Any]) -> None:
    with pytest.raises(ImproperlyConfigured, match=r"queue_prefix=shop.* strands"):
        app_with(**settings).connection_for_write().connect()


@pytest.mark.parametrize("prefix", ["shop", ""])
@pytest.mark.parametrize("settings", [*SEPARATING_SETTINGS, {"control_exchange": "staging"}], ids=str)
def test_those_settings_may_stay_once_a_prefix_or_none_is_chosen(settings: dict[str, Any], prefix: str) -> None:
    options = settings.get("broker_transport_options", {}) | {"queue_prefix": prefix}
    app = app_with(**settings | {"broker_transport_options": options})
    check_settings(app)
    assert "synod://" in app.bugreport()


def test_a_queue_keeps_its_prefix_when_its_name_is_simplified_or_shortened() -> None:
    check_settings(app_with("synod://?queue_prefix=shop"))
    assert queue_label("mail.urgent") == {"celery.queue/shop.mail.urgent": "mail.urgent"}
    names = {queue_name(queue) for queue in ("x" * 60, "x" * 61, "a b", "a:b")}
    assert len(names) == 4
    assert all(name.startswith("shop.") and len(name) <= 64 for name in names)


def test_the_urls_hosts_win_over_the_variable(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SYNOD_ADDRESS", "127.0.0.1:9001")
    monkeypatch.setenv("CELERY_BROKER_URL", "synod://127.0.0.1:8001,127.0.0.1:8002")
    check_settings(app_with("memory://"))
    assert default_urls() == ["http://127.0.0.1:8101", "http://127.0.0.1:8102"]


def test_the_urls_hosts_apply_to_the_client_of_djangos_settings() -> None:
    program = """
import celery, django, django.conf, synod
from synod.celery._settings import check_settings
django.conf.settings.configure(INSTALLED_APPS=["synod.django"], SYNOD={"TOKEN": "synod_secret"})
django.setup()
check_settings(celery.Celery(broker="synod://127.0.0.1:8001"))
settings = synod.default_client()._calls.settings
assert ([it.port for it in settings.endpoints], settings.token) == ([8101], "synod_secret")
"""
    subprocess.run([sys.executable, "-c", program], check=True)


@pytest.mark.parametrize("second", ["synod://127.0.0.1:8002", "synod://"])
def test_a_process_refuses_a_second_cluster(second: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SYNOD_ADDRESS", "127.0.0.1:9001")
    check_settings(app_with("synod://127.0.0.1:8001"))
    with pytest.raises(ImproperlyConfigured, match="only one cluster"):
        app_with(second).connection_for_write().connect()
    check_settings(app_with("synod://localhost:8003,localhost:8001"))
    assert default_urls() == ["http://127.0.0.1:8101"]


def test_a_url_is_refused_if_the_default_client_already_has_another_cluster() -> None:
    synod.set_default_client(synod.Client("127.0.0.1:9001"))
    with pytest.raises(ImproperlyConfigured, match="only one cluster"):
        app_with("synod://127.0.0.1:8001").connection_for_write().connect()


@pytest.mark.parametrize("second", ["synod://", "synod://?queue_prefix=blog"])
def test_a_process_refuses_a_second_prefix(second: str) -> None:
    with pytest.raises(ImproperlyConfigured, match="only one queue_prefix"):
        check_settings(app_with("synod://?queue_prefix=shop", broker_read_url=second))
    with pytest.raises(ImproperlyConfigured, match="only one queue_prefix"):
        app_with(second).connection_for_write().connect()


@pytest.mark.parametrize("use", ["send_task('charge')", "send_task('charge', ignore_result=True)", "AsyncResult('id')"])
def test_a_result_backend_with_the_brokers_url_is_refused_before_anything_is_sent(use: str) -> None:
    # Another process is used, because the application would make all later connections of this one fail.
    program = f"""
import celery, synod
synod.set_default_client(lambda: exit("the cluster was called"))
app = celery.Celery(broker="synod://", backend="synod://a:7401,b:7401")
app.{use}
"""
    errors = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True).stderr
    assert "Keep the old result backend" in errors.splitlines()[-1]
