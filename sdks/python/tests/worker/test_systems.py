"""The worker on other systems than Linux. SYNOD_TEST_SYSTEM=posix runs the neighbouring tests as on macOS too."""

import os
import signal
import subprocess
import sys
from datetime import timedelta

import pytest

from synod.worker.core.system import ps
from synod.worker.core.system.posix import Posix
from synod.worker.core.system.process_tree import descendants

from . import tasks, untidy
from .harness import WITHOUT_LINUX, Harness, until

ENDLESS_GRACE = timedelta(hours=1)

# The libraries are imported first, because they would look for Windows's own modules.
AS_ON_WINDOWS = """
import asyncio, os, runpy, select, shutil, signal, ssl, subprocess, sys, uuid
import anyio, httptools, msgspec

sys.platform = "win32"
sys.modules.update(dict.fromkeys(["fcntl", "grp", "pwd", "resource", "termios"]))
del os.fork, os.register_at_fork, os.posix_spawn, os.killpg, os.getsid, os.getuid, os.sysconf, os.sched_getaffinity
del os.O_NONBLOCK, os.O_NOFOLLOW, os.WNOHANG, select.poll
del signal.SIGKILL, signal.SIGHUP, signal.SIGURG, signal.SIGRTMIN, signal.pthread_sigmask

import synod
synod.task(name="count")(lambda: 1)
synod.Client("127.0.0.1:1").close()
print("the client works")
runpy.run_module("synod", run_name="__main__")
"""


def test_without_linux_a_worker_ends_leftovers_spares_background_work_and_names_what_is_weaker(
    harness: Harness, capfd: pytest.CaptureFixture[str]
) -> None:
    harness.remove_linux()
    harness.start("untidy", "--max-memory=10Gi")
    pid = harness.run(untidy.start_background.job())

    # The background program may have started in the same second as this attempt, but is not its leftover.
    assert harness.outcomes(harness.submit(tasks.chatter.job({}))) == ["failed"]
    assert harness.run(tasks.pid.job()) == pid

    assert harness.outcomes(harness.submit(untidy.leave.job("daemon", kill_grace=ENDLESS_GRACE))) == ["failed"]
    assert harness.lock_is_free()
    (harness.directory / "ask").touch()
    until((harness.directory / "program").exists)

    job_id = harness.submit_and_await_start(tasks.spin.job(kill_grace=timedelta(milliseconds=100)))
    harness.client.cancel(job_id)
    assert harness.outcomes(job_id) == ["cancelled"]
    assert harness.lock_is_free()

    output = harness.stop_and_read(capfd)
    [warning] = [line for line in output.splitlines() if "weaker here than on Linux" in line]
    assert all(guarantee in warning for guarantee in Posix.weaker_guarantees)
    assert "only Linux has" not in output


def test_without_linux_a_handler_dies_with_its_watchdog(harness: Harness) -> None:
    harness.remove_linux()
    supervisor = harness.start("untidy")
    harness.submit_and_await_start(untidy.leave_async.job("to_thread"))
    assert not harness.lock_is_free()
    watchdog, _child = descendants(supervisor.pid)
    os.kill(watchdog, signal.SIGKILL)
    until(harness.lock_is_free)


@pytest.mark.parametrize(
    ("statement", "error"),
    [
        ("open('/proc/self/statm')", "only Linux has /proc/self/statm"),
        ("import os; os.listdir('/proc')", "only Linux has /proc"),
        ("import os; os.memfd_create('a')", "no attribute 'memfd_create'"),
        ("import ctypes; ctypes.CDLL(None).prctl", "only Linux has prctl"),
        ("import subprocess as s, sys; s.run([sys.executable, '-I', '-S', '-c', 'open(\"/proc\")'])", "only Linux has"),
    ],
)
def test_a_process_without_linux_cannot_use_it(statement: str, error: str) -> None:
    command = [sys.executable, "-c", statement]
    assert error in subprocess.run(command, env=os.environ | WITHOUT_LINUX, capture_output=True, text=True).stderr


def test_ps_measures_memory_in_bytes() -> None:
    system = Posix()
    ballast = b"x" * 64 * 2**20
    assert len(ballast) < system.resident_bytes(os.getpid()) < 100 * len(ballast)
    with subprocess.Popen(["true"]) as ended:
        pass
    assert system.resident_bytes(ended.pid) == 0


def test_a_system_without_ps_says_so(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(ps, "_PATH", "/missing/ps")
    assert "/missing/ps" in str(Posix().problem())


@pytest.mark.parametrize(("etime", "seconds"), [("00:07", 7), ("01:02:03", 3_723), ("2-00:00:01", 172_801)])
def test_elapsed_times_of_ps_are_parsed(etime: str, seconds: int) -> None:
    assert ps.elapsed_seconds(etime) == seconds


def test_on_windows_the_client_imports_and_the_worker_names_wsl() -> None:
    done = subprocess.run([sys.executable, "-c", AS_ON_WINDOWS, "worker", "tasks"], capture_output=True, text=True)
    assert done.stdout == "the client works\n", done.stderr
    assert done.returncode == 1
    [message] = done.stderr.splitlines()
    assert "WSL" in message
