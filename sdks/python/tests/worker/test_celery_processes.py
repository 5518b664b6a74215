"""A Celery application finds the processes, signals and log records of Celery's own worker."""

import os
import shutil
import signal
import socket
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from celery import Celery
from celery.exceptions import TimeLimitExceeded, WorkerLostError

import synod
from synod.testing.cluster import LocalCluster
from synod.worker.core.system.process_tree import descendants

from .harness import HANG_LIMIT, Harness, exit_status, until


class Project(Harness):
    """One worker with a queue of its own."""

    def __init__(self, cluster: LocalCluster, directory: Path, *flags: str, **variables: str) -> None:
        super().__init__(cluster, directory)
        self._environment |= variables
        if "CONCURRENCY" in variables:
            self.default_flags = []
        shutil.copy(Path(__file__).with_name("celery_lifecycle.py"), directory)
        (directory / "notes").touch()
        self.app = Celery(broker="synod://", backend=f"file://{directory}", set_as_current=False)
        self.app.conf.update(task_default_queue=directory.name)
        self.worker = self.spawn("--celery=celery_lifecycle:app", f"--queues={directory.name}", *flags)

    def notes(self) -> list[str]:
        return (self.directory / "notes").read_text().splitlines()

    def await_note(self, ending: str, count: int = 1) -> None:
        until(lambda: sum(line.endswith(ending) for line in self.notes()) >= count)

    def call(self, name: str) -> Any:
        return outcome_of(self.app.send_task(name))

    def hold(self) -> Any:
        result = self.app.send_task("hold")
        self.await_note(f"holds {result.id}")
        return result


Start = Callable[..., Project]


@pytest.fixture(scope="module")
def start(worker_cluster: LocalCluster, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Start]:
    with ExitStack() as stack:
        client = stack.enter_context(synod.Client(worker_cluster.http_urls))
        stack.callback(synod.set_default_client, synod.set_default_client(client))
        yield lambda *flags, **variables: stack.enter_context(
            closing(Project(worker_cluster, tmp_path_factory.mktemp("lifecycle"), *flags, **variables))
        )


@pytest.fixture(scope="module")
def project(start: Start) -> Project:
    return start()


def outcome_of(result: Any) -> Any:
    return result.get(timeout=HANG_LIMIT.total_seconds(), interval=0.02, propagate=False)


def test_the_main_process_runs_bootsteps_and_is_the_only_one_beside_the_pool(project: Project) -> None:
    child = project.call("describe")
    assert descendants(project.worker.pid) == [child["parent"], child["pid"]]
    assert project.notes()[:5] == [
        "MainProcess worker_init",
        "MainProcess worker_before_create_process",
        "ForkPoolWorker worker_process_init",
        "MainProcess heartbeat_sent",
        "MainProcess worker_ready",
    ]
    project.await_note("MainProcess timer")


def test_tasks_and_remote_commands_see_the_same_name_for_each_worker_of_a_host(project: Project, start: Start) -> None:
    projects = [project, start(), start("-n", "mail@%h", "--no-preload")]
    names = [it.call("node_name") for it in projects]
    assert len(set(names)) == 3
    assert names[2] == f"mail@{socket.gethostname()}"
    for name, it in zip(names, projects, strict=True):
        (queue,) = it.app.control.inspect([name]).active_queues()[name]
        assert queue["name"] == it.directory.name


def test_a_worker_warns_if_its_hostname_is_taken(
    project: Project, start: Start, capfd: pytest.CaptureFixture[str]
) -> None:
    name = project.call("node_name")
    start(f"--hostname={name}").await_output(f"Another worker of this host is named {name} too")


def test_log_handlers_get_celerys_records_and_the_job_keeps_what_its_task_prints(project: Project) -> None:
    result = project.app.send_task("describe")
    (job,) = project.client.list(unique_key=result.id)
    attempt = project.wait(job.job_id).attempts[-1]
    assert (attempt.stdout_tail, b"described" in attempt.stderr_tail) == (b"described\n", False)
    records = (project.directory / "records").read_text()
    assert "ForkPoolWorker celery.redirected WARNING described\n" in records
    assert records.count(f"celery.worker.strategy INFO Task describe[{result.id}] received\n") == 1
    assert f"MainProcess celery.apps.worker INFO {project.call('node_name')} ready" in records


@pytest.mark.parametrize(
    ("name", "error", "state"),
    [
        ("SIGTERM", "SystemExit", "REVOKED"),
        ("SIGINT", "KeyboardInterrupt", "REVOKED"),
        ("SIGUSR1", "SoftTimeLimitExceeded", "FAILURE"),
        ("SIGKILL", None, "REVOKED"),
    ],
)
def test_terminate_sends_the_signal_that_was_asked_for(project: Project, name: str, error: Any, state: str) -> None:
    result = project.hold()
    result.revoke(terminate=True, signal=name)
    project.await_note(f"task_revoked {signal.Signals[name].value}")
    errors = [line.split()[1] for line in project.notes() if line.endswith(f" in {result.id}")]
    assert (errors, result.state) == ([error] if error else [], state)


def test_a_process_sends_its_shutdown_signal_at_a_hard_time_limit(project: Project) -> None:
    result = project.app.send_task("hold", time_limit=1)
    assert isinstance(outcome_of(result), TimeLimitExceeded)
    notes = [line for line in project.notes() if line.startswith("ForkPoolWorker")]
    assert notes[notes.index(f"ForkPoolWorker SystemExit in {result.id}") + 1].endswith("worker_process_shutdown")


def test_an_unknown_signal_is_refused(project: Project) -> None:
    with pytest.raises(ValueError, match="no signal 'SIGNAL'"):
        project.app.control.terminate("any", signal="SIGNAL")


def test_sigterm_for_one_process_ends_its_task_as_lost(project: Project) -> None:
    pid = project.call("describe")["pid"]
    result = project.hold()
    os.kill(pid, signal.SIGTERM)
    assert isinstance(outcome_of(result), WorkerLostError)
    assert f"ForkPoolWorker SystemExit in {result.id}" in project.notes()


def test_the_main_process_enforces_a_lease_while_the_supervisor_is_suspended(project: Project) -> None:
    pid, queue = project.call("describe")["pid"], project.directory.name
    (project.directory / "notes").write_text("")
    job_id = project.client.submit(
        {
            "handler": {"handler": "hold"},
            "worker_labels": {f"celery.queue/{queue}": queue},
            "lost_after": timedelta(seconds=3),
        }
    )
    until(lambda: "holds" in "".join(project.notes()))
    project.worker.send_signal(signal.SIGSTOP)
    until(lambda: not Path(f"/proc/{pid}").exists())
    project.worker.send_signal(signal.SIGCONT)
    assert project.outcomes(job_id)[0] == "lost"


def test_what_a_task_leaves_stays_and_its_program_outlives_the_recycled_process(start: Start) -> None:
    project = start(MAX_TASKS="2")
    project.call("leave_traces")
    old, new = project.call("describe"), project.call("describe")
    assert (old["state"], new["state"][:2]) == (["ann", "ann", 1234], [None, ""])
    assert (new["index"], new["parent"]) == (0, old["parent"])
    (project.directory / "proceed").touch()
    project.await_note("program finished")
    assert "ForkPoolWorker worker_process_shutdown" in project.notes()
    assert "ForkPoolWorker atexit" not in project.notes()

    os.kill(new["parent"], signal.SIGKILL)
    assert exit_status(project.worker) == 1


def test_worker_concurrency_sizes_the_pool_without_the_flag(start: Start) -> None:
    project = start(CONCURRENCY="3")
    for _ in range(3):
        project.hold()
    assert project.notes().count("ForkPoolWorker worker_process_init") == 3
    project.release()
    project.worker.terminate()
    assert exit_status(project.worker) == 0


def test_a_process_is_replaced_after_the_task_that_takes_it_over_its_memory_limit(
    start: Start, capfd: pytest.CaptureFixture[str]
) -> None:
    project = start(CONCURRENCY="1", MAX_KIB="150000")
    pid = project.call("describe")["pid"]
    assert project.call("leak") == pid
    assert project.call("describe")["pid"] != pid
    assert "more than worker_max_memory_per_child" in project.stop_and_read(capfd)


@pytest.mark.parametrize("flag", ["--preload", "--concurrency=2"])
def test_sigterm_is_warm_also_when_it_is_repeated_or_reaches_all_processes(start: Start, flag: str) -> None:
    project = start(flag)
    result = project.hold()
    for count in (1, 2, 3):
        project.worker.terminate()
        project.await_note("MainProcess worker_shutting_down Warm", count)
    for pid in descendants(project.worker.pid):
        os.kill(pid, signal.SIGTERM)
    project.release()
    assert (exit_status(project.worker), result.state) == (0, "SUCCESS")
    assert {"MainProcess step stopped", "MainProcess worker_shutdown", "MainProcess atexit"} <= set(project.notes())


def test_sighup_restarts_the_worker_and_a_second_sigint_is_cold(start: Start) -> None:
    project = start()
    project.await_note("worker_ready")
    project.worker.send_signal(signal.SIGHUP)
    project.await_note("worker_ready", 2)
    main_pid = project.call("describe")["parent"]
    result = project.hold()
    for how in ("Warm", "Cold"):
        os.kill(main_pid, signal.SIGINT)
        project.await_note(f"worker_shutting_down {how}")
    assert exit_status(project.worker) == 0
    assert {f"ForkPoolWorker SystemExit in {result.id}", "MainProcess step terminated"} <= set(project.notes())


def test_a_remapped_sigterm_terminates_tasks_after_the_soft_timeout(start: Start) -> None:
    project = start(REMAP_SIGTERM="SIGQUIT", SOFT_TIMEOUT="1")
    result = project.hold()
    project.worker.terminate()
    assert exit_status(project.worker) == 0
    assert f"ForkPoolWorker SystemExit in {result.id}" in project.notes()


def test_a_task_may_finish_during_a_soft_shutdown(start: Start) -> None:
    project = start(SOFT_TIMEOUT="600")
    result = project.hold()
    project.worker.send_signal(signal.SIGQUIT)
    project.await_note("worker_shutting_down Cold")
    project.release()
    assert (exit_status(project.worker), result.state) == (0, "SUCCESS")


def test_after_a_reload_the_new_process_acts_as_the_main_one(start: Start) -> None:
    project = start("--reload")
    old = project.call("describe")
    with (project.directory / "celery_lifecycle.py").open("a") as source:
        source.write("# changed\n")
    project.await_note("worker_ready", 2)
    assert project.call("describe")["pid"] != old["pid"]
    assert "MainProcess step stopped" in project.notes()


def test_a_failing_bootstep_stops_the_worker_with_its_error(start: Start, capfd: pytest.CaptureFixture[str]) -> None:
    assert exit_status(start(BROKEN_STEP="1").worker) == 1
    assert "KeyError: 'no licence'" in capfd.readouterr().err
