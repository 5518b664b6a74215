"""Runs the commands of an application that changes between Redis and Synod, each in a process of its own."""

import json
import os
import shutil
import subprocess
import sys
import textwrap
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

import redis

from synod.models import Job
from synod.testing.cluster import LocalCluster

from .harness import HANG_LIMIT, Harness, exit_status, until
from .redis_server import Relay

CELERY = [sys.executable, "-m", "celery", "-A", "celery_move_tasks"]
PASSWORD = "s3cret"
IN = ("--from", "--no-revoked")
OUT = ("--to",)

# Each text is only in one of the mover's scripts.
CLAIM = b"redis.call('EXISTS'"
REMOVE = b"redis.call('LSET'"
PUBLISH = b"redis.call('LPUSH'"


class Project(Harness):
    """Each project has a queue prefix of its own. Redis has the broker in database 3, and the results in database 4."""

    def __init__(self, cluster: LocalCluster, redis_port: int, directory: Path) -> None:
        super().__init__(cluster, directory)
        shutil.copy(Path(__file__).with_name("celery_move_tasks.py"), directory)
        self.prefix = f"shop{os.urandom(4).hex()}"
        self.settings: dict[str, object] = {}
        self.credentials: dict[str, str] = {}
        self.synod_url = (
            f"synod://{','.join(cluster.addresses)}?queue_prefix={self.prefix}&limit_key=celery_move_tasks.customer"
        )
        self.redis_port = redis_port
        self.redis_url = url_for(redis_port)
        self.redis: Any = redis.Redis.from_url(self.redis_url)
        self.redis.flushall()

    def python(self, broker: str, code: str) -> str:
        imports = "from celery import *\nfrom celery_move_tasks import *\n"
        command = [sys.executable, "-c", imports + textwrap.dedent(code)]
        return subprocess.check_output(command, cwd=self.directory, env=self._variables(broker), text=True)

    def celery(self, broker: str, *arguments: str) -> subprocess.Popen[str]:
        return subprocess.Popen(
            [*CELERY, *arguments],
            cwd=self.directory,
            env=self._variables(broker),
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )

    def start_move(self, direction: str, *flags: str, url: str | None = None) -> subprocess.Popen[str]:
        return self.celery(self.synod_url, "synod-move", direction, url or self.redis_url, *flags)

    def move(self, *flags: str, url: str | None = None, status: int = 0) -> str:
        return output_of(self.start_move(*flags, url=url), status)

    @contextmanager
    def held_move(
        self, flags: tuple[str, ...], script: bytes, **point: Any
    ) -> Iterator[tuple[subprocess.Popen[str], Relay]]:
        """Starts a mover, and waits until it has reached a script of Redis. The end of the block kills it."""
        with (
            closing(Relay(self.redis_port, script, **point)) as relay,
            self.start_move(*flags, url=url_for(relay.port)) as mover,
        ):
            try:
                until(lambda: relay.is_holding.is_set() or mover.poll() is not None)
                assert relay.is_holding.is_set(), mover.communicate()[0]
                yield mover, relay
            finally:
                mover.kill()

    def kill_move(self, flags: tuple[str, ...], script: bytes, **point: Any) -> None:
        with self.held_move(flags, script, **point):
            pass

    @contextmanager
    def worker(self, broker: str, *flags: str) -> Iterator[subprocess.Popen[bytes]]:
        """The end of the block stops the worker with SIGTERM."""
        worker_id = f"python-{os.urandom(4).hex()}"
        is_synod = broker == self.synod_url
        command = ["synod-worker"] if is_synod else ["worker", "-P", "threads", "--without-mingle", "--without-gossip"]
        (self.directory / "ready").unlink(missing_ok=True)
        worker = self._workers[worker_id] = subprocess.Popen(
            [*CELERY, *command, "-c", "1", *flags],
            cwd=self.directory,
            env=self._variables(broker) | {"SYNOD_WORKER_FLAGS": f"--id {worker_id}", "C_FORCE_ROOT": "1"},
        )
        until(lambda: self.notes("ready") or worker.poll() is not None)
        assert worker.returncode is None
        yield worker
        worker.terminate()
        exit_status(worker)
        until(lambda: all(it.worker_id != worker_id or it.state != "online" for it in self.client.workers()))

    def notes(self, name: str) -> list[dict[str, Any]]:
        path = self.directory / name
        return [json.loads(line) for line in path.read_text().split("\n")[:-1]] if path.exists() else []

    def await_runs(self, count: int) -> None:
        """The limit for a hang applies to each step of progress."""
        path = self.directory / "runs"
        until(path.exists)
        while (runs := path.read_bytes()).count(b"\n") < count:
            until(lambda: path.stat().st_size > len(runs))

    def ids_in(self, name: str) -> list[str]:
        return [note["id"] for note in self.notes(name)]

    def waiting_jobs(self, queue: str = "celery") -> list[Job]:
        """Oldest first."""
        name = f"{self.prefix}.{queue}"
        return list(self.client.list(queue=name, states=["waiting", "ready"], oldest_first=True, page_size=1_000))

    def ids_on_synod(self, queue: str = "celery") -> list[str]:
        return [job.spec["unique_key"] for job in self.waiting_jobs(queue)]

    def messages_on_redis(self, key: str = "celery") -> list[Any]:
        """Oldest first."""
        return [json.loads(stored) for stored in reversed(self.redis.lrange(key, 0, -1))]

    def ids_on_redis(self, key: str = "celery") -> list[str]:
        return [message["headers"]["id"] for message in self.messages_on_redis(key)]

    def close(self) -> None:
        self.redis.close()
        super().close()

    def _variables(self, broker: str) -> dict[str, str]:
        return {
            **self._environment,
            **self.credentials,
            "CELERY_BROKER_URL": broker,
            "CELERY_RESULT_BACKEND": url_for(self.redis_port, database=4),
            "SETTINGS": json.dumps(self.settings),
        }


def url_for(port: int, database: int = 3) -> str:
    return f"redis://:{PASSWORD}@127.0.0.1:{port}/{database}"


def output_of(command: subprocess.Popen[str], status: int = 0) -> str:
    output, _ = command.communicate(timeout=HANG_LIMIT.total_seconds())
    assert command.returncode == status, output
    assert PASSWORD not in output
    assert "Traceback" not in output, output
    return output
