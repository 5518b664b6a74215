"""Runs a move in either direction, from its checks to its summary."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import redis
from celery.exceptions import ImproperlyConfigured
from kombu.exceptions import KombuError

import synod
from synod.celery._cluster import queue_prefix
from synod.celery._move.cluster_revocations import ClusterRevocations
from synod.celery._move.declared_revocations import DeclaredRevocations
from synod.celery._move.errors import MoveError
from synod.celery._move.from_redis import QueueFromRedis
from synod.celery._move.incoming import Converter
from synod.celery._move.other_queues import other_queues_on_redis, other_queues_on_synod
from synod.celery._move.own_queues import own_queues
from synod.celery._move.redis_broker import RedisBroker
from synod.celery._move.redis_url import name_of
from synod.celery._move.redis_workers import RedisWorkers
from synod.celery._move.report import Report
from synod.celery._move.revocation_jobs import RevocationJobs
from synod.celery._move.to_redis import Options, QueueToRedis, refuse_if_workers_run
from synod.celery._transport import Transport


class Move:
    """`from_redis` and `to_redis` return the command's exit status."""

    def __init__(self, app: Any, redis_connection: Any, named_queues: list[str], *, is_dry_run: bool) -> None:
        self._app = app
        self._is_dry_run = is_dry_run
        self._redis_name = name_of(redis_connection)
        with self._explained_errors():
            app.loader.import_default_modules()
            app.finalize()
            self._transport = _transport_of(app)
            self._broker = RedisBroker(redis_connection)
        self._workers = RedisWorkers(self._broker, app)
        self._queues = named_queues or own_queues(app)
        self._has_named_queues = bool(named_queues)
        """Without -Q, only the application's own tasks move, because others may share a queue such as `celery`."""

    def from_redis(self, revocations: DeclaredRevocations, *, ignore_silent_workers: bool) -> int:
        report = Report(source=self._redis_name, destination=_synod_name(), is_dry_run=self._is_dry_run)
        with self._explained_errors():
            converter = Converter(self._app, self._transport, revocations, only_known_tasks=not self._has_named_queues)
            self._refuse_unused_redis()
            self._workers.refuse_if_active(self._queues, ignore_silent=ignore_silent_workers)
            report.start(self._queues)
            jobs = RevocationJobs()
            if not self._is_dry_run:
                # A revoked task may not have been sent yet, so every id gets a revocation.
                jobs.record(revocations.task_ids)
            for queue in self._queues:
                QueueFromRedis(self._broker, queue, converter, jobs, report, is_dry_run=self._is_dry_run).run()
            others = other_queues_on_redis(self._broker, self._queues, self._app)
            report.other_queues(others, is_left_out_on_purpose=self._has_named_queues)
        return report.finish()

    def to_redis(self, *, include_paused: bool) -> int:
        report = Report(source=_synod_name(), destination=self._redis_name, is_dry_run=self._is_dry_run)
        with self._explained_errors():
            refuse_if_workers_run(self._queues)
            report.start(self._queues)
            revocations = ClusterRevocations(self._broker, self._queues)
            revocations.tell(self._workers, is_dry_run=self._is_dry_run)
            options = Options(
                app=self._app,
                priority_sign=self._transport.priority_sign,
                revocations=revocations,
                include_paused=include_paused,
                only_known_tasks=not self._has_named_queues,
                is_dry_run=self._is_dry_run,
            )
            for queue in self._queues:
                QueueToRedis(self._broker, queue, options, report).run()
            revocations.list_untold(report)
            others = other_queues_on_synod(self._queues, self._app)
            report.other_queues(others, is_left_out_on_purpose=self._has_named_queues)
        return report.finish()

    def _refuse_unused_redis(self) -> None:
        """With a wrong URL, the move would find nothing, and report that as a success."""
        if not any(map(self._broker.count, self._queues)) and not self._broker.has_been_used():
            raise MoveError(
                f"{self._redis_name} has no tasks, and no sign that Celery has used it. Check the URL's host and "
                "database number. If the application had a key prefix there, add ?global_keyprefix=PREFIX to the URL."
            )

    @contextmanager
    def _explained_errors(self) -> Iterator[None]:
        advice = "Fix the cause, and run the same command again, which finishes the move."
        try:
            yield
        except ImproperlyConfigured as error:
            raise MoveError(str(error)) from None
        except redis.RedisError as error:
            raise MoveError(f"{self._redis_name} has failed: {error}\n{advice}") from None
        except (synod.SynodError, KombuError) as error:
            raise MoveError(f"{error}\n{advice}") from None


def _synod_name() -> str:
    """With a forgotten or mistyped prefix, the command would see other queues than the application does."""
    return f"Synod (queue_prefix={queue_prefix()})" if queue_prefix() else "Synod (no queue_prefix)"


def _transport_of(app: Any) -> Transport:
    """Returns the application's own transport, once it has reached the cluster."""
    connection = app.connection_for_write()
    if not issubclass(connection.get_transport_cls(), Transport):
        raise MoveError(
            "The application's broker is not Synod. In both directions, synod-move needs the settings for Synod, "
            "as in `celery -A proj -b synod://HOST:7401 synod-move`. If the application sets broker_write_url, which "
            "-b doesn't replace, put Synod's URL in CELERY_BROKER_WRITE_URL and CELERY_BROKER_READ_URL."
        )
    transport: Transport = connection.transport
    transport.establish_connection()
    return transport
