"""Takes Celery's settings, task options and signals from Celery itself, so that a new version's additions show up."""

import inspect
from collections.abc import Iterator
from fnmatch import fnmatch
from pathlib import Path
from typing import Any

import pytest
from celery import Celery, Task, bootsteps, signals
from celery.app.defaults import DEFAULTS
from celery.exceptions import ImproperlyConfigured
from kombu import Queue
from kombu.common import Broadcast

import synod
from synod.celery._settings import (
    ADVICE_BY_SETTING,
    NEWEST_TESTED_CELERY,
    UNSENT_SIGNALS,
    check_application,
    check_settings,
    differences_from_celery,
    version_warning,
)

#: Only Celery's own result backends, beat and serializers read these.
SETTINGS_OF_OTHER_COMPONENTS = """
    arangodb_* azureblockblob_* beat_* cache_* cassandra_* cosmosdbsql_* couchbase_* database_* elasticsearch_* gcs_*
    mongodb_* redis_* result_* s3_* security_*
"""
WORKING_SETTINGS = """
    accept_content enable_utc imports include timezone
    broker_pool_* broker_transport broker_url broker_write_url task_publish_retry*
    task_acks_* task_allow_error_cb_on_chord_header task_always_eager task_annotations task_compression
    task_create_missing_queues task_create_missing_queue_exchange_type task_default_exchange task_default_exchange_type
    task_default_priority task_default_queue task_default_rate_limit task_default_routing_key task_eager_propagates
    task_ignore_result task_inherit_parent_priority task_reject_on_worker_lost task_remote_tracebacks
    task_repr_maxlevels task_retry_on_worker_lost task_routes task_serializer task_soft_time_limit
    task_store_eager_result task_store_errors_even_if_ignored task_time_limit task_track_started
    worker_deduplicate_successful_tasks worker_direct worker_disable_rate_limits worker_hijack_root_logger
    worker_log_* worker_max_*_per_child worker_redirect_stdouts* worker_soft_shutdown_timeout worker_task_log_*
    worker_concurrency worker_disable_prefetch worker_prefetch_multiplier task_send_sent_event
"""
#: These tune a broker's connections and queues, or what Celery's worker holds in its memory.
MEANINGLESS_SETTINGS = """
    broker_channel_error_retry broker_connection_* broker_failover_strategy broker_heartbeat* broker_host
    broker_login_method broker_native_delayed_delivery_queue_type broker_password broker_port broker_user
    control_queue_* event_* task_create_missing_queue_type task_default_delivery_mode task_default_queue_type
    worker_detect_quorum_queues worker_enable_prefetch_count_reduction
    worker_enable_soft_shutdown_on_idle worker_eta_task_limit worker_lost_wait worker_pool_putlocks
    worker_proc_alive_timeout worker_send_task_events
    worker_state_db worker_timer worker_timer_precision
"""
NAMED_VALUES = {
    "broker_transport_options": {"visibility_timeout": 60},
    "task_queue_max_priority": 10,
    "task_queues": [Broadcast("everyone")],
    **dict.fromkeys(ADVICE_BY_SETTING.keys() & DEFAULTS.keys(), "changed"),
}
REFUSED_VALUES = {
    "broker_url": "memory://",
    "broker_transport": "memory",
    "result_backend": "rpc://",
    "task_protocol": 1,
    "broker_read_url": "memory://",
    "broker_vhost": "2",
    "control_exchange": "staging",
    "worker_consumer": "shop:Consumer",
}
REFUSED_WITH_ACKS_LATE = "worker_cancel_long_running_tasks_on_connection_loss"

WORKING_TASK_OPTIONS = """
    Request acks_* default_retry_delay expires ignore_result max_retries name priority rate_limit
    reject_on_worker_lost resultrepr_maxsize retry_on_worker_lost serializer soft_time_limit store_* throws time_limit
    track_started trail typing
"""
MEANINGLESS_TASK_OPTIONS = "abstract from_config request_stack send_events"
SENT_SIGNALS = """
    after_setup_* after_task_publish beat_init before_task_publish celeryd_* import_modules setup_logging task_failure
    task_internal_error task_postrun task_prerun task_received task_retry task_revoked task_sent task_success
    heartbeat_sent worker_before_create_process worker_init worker_process_* worker_ready worker_shut*
    beat_embedded_init user_preload_options
"""
MEANINGLESS_SIGNALS = "eventlet_*"


@pytest.fixture(autouse=True)
def no_cluster() -> Iterator[None]:
    """Any call to the cluster fails its test."""
    previous = synod.set_default_client(lambda: pytest.fail("the settings were accepted"))
    yield
    synod.set_default_client(previous)


def unaccounted(names: list[str], *patterns: str) -> list[str]:
    assert names
    return [name for name in names if not any(fnmatch(name, pattern) for pattern in " ".join(patterns).split())]


def app_with(**settings: object) -> Any:
    app = Celery(set_as_current=False)
    app.conf.update({"broker_url": "synod://", **settings})
    return app


def test_every_setting_works_has_no_meaning_or_is_named() -> None:
    known = (SETTINGS_OF_OTHER_COMPONENTS, WORKING_SETTINGS, MEANINGLESS_SETTINGS, *NAMED_VALUES, *REFUSED_VALUES)
    assert unaccounted(list(DEFAULTS), *known) == [REFUSED_WITH_ACKS_LATE]


def test_every_task_option_works_has_no_meaning_or_is_named() -> None:
    values = {name: value for name, value in vars(Task).items() if not name.startswith("_")}
    options = [name for name, value in values.items() if not inspect.isclass(value) and not hasattr(value, "__get__")]
    assert unaccounted(options, WORKING_TASK_OPTIONS, MEANINGLESS_TASK_OPTIONS) == ["Strategy"]

    app = app_with()

    def batch() -> None:
        pass

    app.task(batch, name="batch", Strategy="batches:strategy", time_limit=5, shared=False)
    (limits,) = differences_from_celery(app, has_threads=True)
    assert "time_limit" in limits
    with pytest.raises(ImproperlyConfigured, match="batch would run without its Strategy"):
        check_application(app)


def test_every_signal_is_sent_has_no_meaning_or_is_named() -> None:
    names = [name for name, value in vars(signals).items() if isinstance(value, signals.Signal)]
    assert unaccounted(names, SENT_SIGNALS, MEANINGLESS_SIGNALS, *UNSENT_SIGNALS) == []


@pytest.mark.parametrize("name", sorted(NAMED_VALUES))
def test_a_setting_without_its_effect_is_the_only_one_named(name: str) -> None:
    (difference,) = differences_from_celery(app_with(**{name: NAMED_VALUES[name]}), has_threads=False)
    assert name in difference


def test_synods_own_transport_options_get_no_warning() -> None:
    app = app_with(broker_transport_options={"limit_key": "proj.keys.customer", "priority_order": "rabbitmq"})
    assert list(differences_from_celery(app, has_threads=False)) == []


@pytest.mark.parametrize("name", REFUSED_VALUES)
def test_a_setting_that_would_send_tasks_or_results_astray_is_refused(name: str) -> None:
    with pytest.raises(ImproperlyConfigured, match=name):
        check_settings(app_with(**{name: REFUSED_VALUES[name]}))


def test_a_sender_refuses_an_unknown_transport_option() -> None:
    with pytest.raises(ImproperlyConfigured, match="no transport option 'limitkey'"):
        app_with(broker_transport_options={"limitkey": "shop"}).send_task("charge")


@pytest.mark.parametrize(
    "settings",
    [
        {"broker_vhost": "/"},
        {"broker_vhost": "0"},
        {"broker_transport_options": {"global_keyprefix": ""}},
        {"broker_transport_options": {"visibility_timeout": 60, "confirm_publish": True, "max_retries": 1}},
        {"broker_transport_options": {"region": "eu-west-2", "is_secure": True, "sts_role_arn": "arn:aws:iam::1"}},
        {"task_queues": [Queue("mail", max_priority=10, queue_arguments={"x-queue-type": "quorum"})]},
    ],
    ids=str,
)
def test_a_setting_that_decides_no_tasks_fate_is_accepted(settings: dict[str, object]) -> None:
    app = app_with(**settings)
    check_settings(app)
    check_application(app)


def test_a_worker_refuses_to_remember_revocations_for_longer(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("synod.celery._settings.REVOKE_EXPIRES", 86_400)
    with pytest.raises(ImproperlyConfigured, match="CELERY_WORKER_REVOKE_EXPIRES"):
        check_settings(app_with())


def test_a_worker_refuses_to_promise_that_tasks_with_acks_late_stop_when_it_is_cut_off(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def charge() -> None:
        pass

    # These would add the tasks of other tests to the application.
    monkeypatch.setattr("celery._state._on_app_finalizers", set())
    app = app_with(**{REFUSED_WITH_ACKS_LATE: True})
    app.task(charge, name="early", shared=False)
    check_application(app)
    app.task(charge, name="late", acks_late=True, shared=False)
    with pytest.raises(ImproperlyConfigured, match=REFUSED_WITH_ACKS_LATE):
        check_application(app)


def test_a_worker_refuses_a_queue_whose_tasks_the_broker_should_expire() -> None:
    with pytest.raises(ImproperlyConfigured, match="x-message-ttl of the queue mail"):
        check_application(app_with(task_queues=[Queue("mail", message_ttl=60)]))


def test_a_worker_refuses_a_bootstep_that_consumes_other_messages() -> None:
    app = app_with()
    app.steps["consumer"].add(bootsteps.ConsumerStep)
    with pytest.raises(ImproperlyConfigured, match="would get no messages"):
        check_application(app)


def test_only_a_celery_beyond_the_manuals_newest_version_gets_a_warning(monkeypatch: pytest.MonkeyPatch) -> None:
    major, minor = NEWEST_TESTED_CELERY
    rows = (Path(__file__).parents[3] / "docs/reference/versions.md").read_text().splitlines()
    assert any(row.startswith("| `celery` ") and f"| {major}.{minor} |" in row for row in rows)
    monkeypatch.setattr("celery.__version__", f"{major}.{minor}.99")
    assert version_warning() is None
    for version in (f"{major}.{minor + 1}.0rc1", f"{major}.{minor + 10}.0", f"{major + 1}.0.0"):
        monkeypatch.setattr("celery.__version__", version)
        assert version in str(version_warning())
