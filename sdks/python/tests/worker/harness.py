import fcntl
import os
import shlex
import shutil
import subprocess
import sys
import time
from collections.abc import Callable
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest

import synod
from synod.client._request import Request
from synod.models import Job
from synod.testing.cluster import LocalCluster, is_setting

HANG_LIMIT = timedelta(minutes=2)

#: A worker with these variables runs as on macOS. With SYNOD_TEST_SYSTEM=posix for pytest, all workers get them.
WITHOUT_LINUX = {"SYNOD_TEST_SYSTEM": "posix", "PYTHONPATH": str(Path(__file__).with_name("without_linux"))}


def until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + HANG_LIMIT.total_seconds()
    while True:
        polled_at = time.monotonic()
        if condition():
            return
        now = time.monotonic()
        assert now < deadline, "the condition never became true"
        # A slow poll indicates a busy machine, which is then polled less often.
        time.sleep(min(0.3, max(0.02, 4 * (now - polled_at))))


def await_leader(client: synod.Client) -> str:
    """Returns the leader's id. The status has none during an election, which a busy machine can cause at any time."""
    while not (leader := client.cluster_status().leader_id):
        time.sleep(0.02)
    return leader


class Harness:
    """Runs workers as users do, in a directory with copies of the handlers. pytest captures their output."""

    def __init__(self, cluster: LocalCluster, directory: Path) -> None:
        self.directory = directory
        self.default_flags = ["--processes=1"]
        self.client = synod.Client(cluster.http_urls)
        self._environment = {name: value for name, value in os.environ.items() if not is_setting(name)} | cluster.env
        if os.environ.get("SYNOD_TEST_SYSTEM") == "posix":
            self.remove_linux()
        self._workers: dict[str, subprocess.Popen[bytes]] = {}
        self._job_ids: list[str] = []
        for module in ["tasks.py", "untidy.py"]:
            shutil.copy(Path(__file__).with_name(module), directory)

    def remove_linux(self) -> None:
        """Makes later workers run as on macOS."""
        self._environment |= WITHOUT_LINUX

    def spawn(self, *arguments: str, output: int | None = None) -> subprocess.Popen[bytes]:
        worker_id = f"python-{os.urandom(4).hex()}"
        command = [sys.executable, "-m", "synod", "worker", *self.default_flags, f"--id={worker_id}", *arguments]
        self._workers[worker_id] = subprocess.Popen(
            command, cwd=self.directory, env=self._environment, stdout=output, stderr=output and subprocess.STDOUT
        )
        return self._workers[worker_id]

    def start(self, *arguments: str, output: int | None = None) -> subprocess.Popen[bytes]:
        """Starts a worker for tasks.py, and waits until the cluster knows it."""
        return self.await_registration(self.spawn("tasks", *arguments, output=output))

    def await_registration(self, worker: subprocess.Popen[bytes]) -> subprocess.Popen[bytes]:
        """Takes the worker that was spawned last."""
        worker_id = list(self._workers)[-1]
        until(lambda: worker.poll() is not None or worker_id in self._registered())
        assert worker.returncode is None
        return worker

    def submit(self, job: synod.HandlerJob[Any]) -> str:
        self._job_ids.append(self.client.submit(job))
        return self._job_ids[-1]

    def submit_and_await_start(self, job: synod.HandlerJob[Any]) -> str:
        started = self.directory / "started"
        started.unlink(missing_ok=True)
        job_id = self.submit(job)
        until(started.exists)
        return job_id

    def wait(self, job_id: str) -> Job:
        return self.client.wait(job_id, timeout=HANG_LIMIT)

    def outcomes(self, job_id: str) -> list[str]:
        return [attempt.state for attempt in self.wait(job_id).attempts]

    def run(self, job: synod.HandlerJob[Any]) -> Any:
        return self.client.result(self.submit(job), timeout=HANG_LIMIT)

    def release(self) -> None:
        (self.directory / "release").touch()

    def await_output(self, text: str) -> None:
        """Needs the fixture `capfd`. Its `readouterr` would lose what a worker writes during the call."""
        until(lambda: any(text.encode() in os.pread(fd, os.fstat(fd).st_size, 0) for fd in (1, 2)))

    def stop_and_read(self, capfd: pytest.CaptureFixture[str]) -> str:
        """Drains the workers, and returns their stdout followed by their stderr."""
        for worker in self._workers.values():
            worker.terminate()
            assert exit_status(worker) == 0
        return "".join(capfd.readouterr())

    def released_library(self, commit: str) -> str:
        """Unpacks the library of an earlier commit, and returns its folder for PYTHONPATH."""
        command = ["git", "archive", "--prefix=released/", f"{commit}:sdks/python/src"]
        archive = subprocess.run(command, cwd=Path(__file__).parents[4], capture_output=True, check=False)
        if archive.returncode != 0:
            pytest.skip(f"this clone lacks the commit {commit}")
        subprocess.run(["tar", "x"], input=archive.stdout, cwd=self.directory, check=True)
        return str(self.directory / "released")

    def lock_is_free(self) -> bool:
        with (self.directory / "lock").open() as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                return False
        return True

    def cli(self, *arguments: str) -> str:
        command = [*shlex.split(os.environ["SYNOD_TEST_COMMAND"]), *arguments]
        return subprocess.check_output(command, env=self._environment, stderr=subprocess.STDOUT, text=True)

    def close(self) -> None:
        for worker in self._workers.values():
            worker.kill()
            worker.wait()
        # For a few seconds, a killed worker could still be assigned the next test's jobs.
        for worker_id in self._registered().intersection(self._workers):
            # The command line would do the same, but takes a second to start.
            cordon = Request("PUT", f"/v1/workers/{worker_id}/scheduling", body={"scheduling": "cordoned"})
            self.client._calls.send(cordon)
        for job_id in self._job_ids:
            self.client.cancel(job_id)
        self.client.close()

    def _registered(self) -> set[str]:
        return {worker.worker_id for worker in self.client.workers()}


def exit_status(worker: subprocess.Popen[bytes]) -> int:
    return worker.wait(HANG_LIMIT.total_seconds())
