"""`celery synod-worker` on a cluster. tests/test_celery_flags.py has what needs no worker."""

import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import zipapp
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
from celery import Celery

import synod
from synod.testing.cluster import LocalCluster
from synod.worker.core.system import host

from .harness import HANG_LIMIT, Harness, exit_status, until

CELERY = [sys.executable, "-m", "celery"]
PROBE = """
import json, os
from celery import signals
from shop import app, interpreter

app.conf.broker_transport = "memory"

@signals.worker_ready.connect
def report(**_):
    os.write(1, json.dumps(interpreter()).encode())
    os._exit(0)
"""


class Project(Harness):
    def __init__(self, cluster: LocalCluster, directory: Path) -> None:
        super().__init__(cluster, directory)
        shutil.copy(Path(__file__).with_name("celery_command_tasks.py"), directory)
        self.queue = directory.name
        self.app = Celery(broker="synod://", backend=f"file://{directory}", set_as_current=False)
        self.app.conf.update(task_default_queue=self.queue)

    def start_worker(self, flags: str, app: str = "-A celery_command_tasks") -> subprocess.Popen[bytes]:
        worker_id = f"python-{os.urandom(4).hex()}"
        options = f"--workdir {self.queue} {app} -b synod:// --result-backend file://{self.directory}"
        self._workers[worker_id] = subprocess.Popen(
            [*CELERY, *options.split(), "synod-worker", *flags.split()],
            cwd=self.directory.parent,
            env=self._environment | {"SYNOD_WORKER_FLAGS": f"--id {worker_id}", "CELERY_WORKER_QUEUES": self.queue},
        )
        return self.await_registration(self._workers[worker_id])

    def write(self, files: dict[str, str]) -> None:
        for name, text in files.items():
            (self.directory / name).parent.mkdir(exist_ok=True)
            (self.directory / name).write_text(text)

    def start_shop(self, python: str, flags: str, app: str = "-A shop") -> subprocess.Popen[bytes]:
        """Starts a worker for shop.py in the project's directory. `python` has the arguments that run Celery."""
        worker_id = f"python-{os.urandom(4).hex()}"
        options = f"{app} -b synod:// --result-backend file://{self.directory} synod-worker -Q {self.queue} {flags}"
        self._workers[worker_id] = subprocess.Popen(
            [sys.executable, *python.split(), *options.split()],
            cwd=self.directory,
            env=self._environment | {"SYNOD_WORKER_FLAGS": f"--id {worker_id}"},
        )
        return self.await_registration(self._workers[worker_id])

    def interpreter_of_celery(self, python: str) -> dict[str, Any]:
        """Runs the task `interpreter` in Celery's own worker."""
        self.write({"probe.py": PROBE})
        command = [sys.executable, *python.split(), "-A", "probe", "-q", "-b", "memory://", "worker", "-P", "solo"]
        output = subprocess.check_output(command, cwd=self.directory, env=self._environment)
        result: dict[str, Any] = json.loads(output)
        return result

    def call(self, name: str) -> Any:
        return self.app.send_task(name).get(timeout=HANG_LIMIT.total_seconds(), interval=0.02)

    def celery(self, arguments: str) -> subprocess.CompletedProcess[str]:
        command = [*CELERY, *arguments.split()]
        return subprocess.run(command, cwd=self.directory, env=self._environment, capture_output=True, text=True)

    def await_beat(self) -> int:
        """Returns the id of beat's process, once a worker has run a task of its schedule."""
        until((self.directory / "ticked").exists)
        return int((self.directory / "beat.pid").read_text())


@pytest.fixture
def project(worker_cluster: LocalCluster, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Project]:
    with closing(Project(worker_cluster, tmp_path_factory.mktemp("command"))) as project:
        previous = synod.set_default_client(project.client)
        yield project
        synod.set_default_client(previous)


def is_running(pid: int) -> bool:
    return any(it.pid == pid and not it.is_zombie for children in host.children_by_parent().values() for it in children)


def test_a_prefork_worker_obeys_its_flags_and_answers_a_probe_without_an_application(project: Project) -> None:
    (project.directory / "extra.py").write_text("import celery\n@celery.shared_task(name='extra')\ndef f(): return 7")
    purged = project.app.send_task("describe")
    worker = project.start_worker(
        f"-c 3 -n flags@%h -Q {project.queue},excluded -X excluded -I extra -l info -f %n.log --pidfile %n.pid --purge "
        "--max-tasks-per-child 1 --soft-time-limit 2 --prefetch-multiplier 1 --region /north --profile fast -E -Ofair"
    )
    name = f"flags@{socket.gethostname()}"
    assert project.app.control.inspect([name]).stats()[name]["pool"]["max-concurrency"] == 3
    assert [queue["name"] for queue in project.app.control.inspect([name]).active_queues()[name]] == [project.queue]
    assert [job.state for job in project.client.list(unique_key=purged.id)] == ["cancelled"]
    runs = [project.call("describe") for _ in range(4)]
    assert len({run["pid"] for run in runs}) == 4
    assert (runs[0]["region"], runs[0]["profile"], runs[0]["prefetch"]) == ("north", "fast", 1)
    assert runs[0]["importer"] != worker.pid
    assert (project.call("extra"), project.call("outlast")) == (7, "interrupted")
    assert "Task describe[" in (project.directory / "flags.log").read_text()

    probe = project.celery(f"-b synod:// inspect ping -d {name}")
    assert (probe.returncode, "pong" in probe.stdout) == (0, True)

    assert int((project.directory / "flags.pid").read_text()) == worker.pid
    worker.terminate()
    assert exit_status(worker) == 0
    assert not (project.directory / "flags.pid").exists()


@pytest.mark.parametrize(
    ("pool", "number"),
    [("prefork -c 1", signal.SIGQUIT), ("prefork -c 1", signal.SIGKILL), ("threads -c 2", signal.SIGTERM)],
)
def test_beat_sends_tasks_and_ends_with_its_worker(project: Project, pool: str, number: signal.Signals) -> None:
    worker = project.start_worker(f"-P {pool} -B --scheduler celery.beat:Scheduler")
    beat = project.await_beat()
    assert not list(project.directory.glob("celerybeat-schedule*"))
    worker.send_signal(number)
    if number == signal.SIGKILL:
        until(lambda: not is_running(beat))
    else:
        assert (exit_status(worker), is_running(beat)) == (0, False)


def test_a_restart_keeps_the_flags_and_replaces_beat(project: Project) -> None:
    settings = "imports = ['shared']\n"
    schedule = f"beat_schedule = {{'tick': dict(task='tick', schedule=0.1, options=dict(queue='{project.queue}'))}}"
    (project.directory / "settings.py").write_text(settings + schedule)
    (project.directory / "shared.py").write_text("import celery_command_tasks")
    worker = project.start_worker("-P solo -B -s plan --pidfile pid", app="--config settings")
    first = project.await_beat()
    worker.send_signal(signal.SIGHUP)
    until(lambda: (project.directory / "beat.pid").read_text() not in ("", str(first)))
    assert not is_running(first)
    run = project.call("describe")
    assert run["pid"] == run["importer"]
    assert list(project.directory.glob("plan*"))
    assert int((project.directory / "pid").read_text()) == worker.pid


def test_celerys_own_worker_names_the_command(project: Project) -> None:
    outcome = project.celery("-A celery_command_tasks -b synod:// worker -P solo")
    assert outcome.returncode != 0
    assert "synod-worker" in outcome.stdout + outcome.stderr


def test_the_log_of_a_worker_that_celery_multi_has_started_says_what_to_do(project: Project) -> None:
    files = f"--pidfile={project.directory}/%n.pid --logfile={project.directory}/%n.log"
    assert project.celery(f"multi start first -A celery_command_tasks -b synod:// -P solo {files}").returncode == 0
    log = project.directory / "first.log"
    until(lambda: log.exists() and "`celery multi` starts only" in log.read_text())
    until(lambda: not (project.directory / "first.pid").exists())


SHOP = """
import os, secrets, sys
from celery import Celery

app = Celery("shop")

@app.task(name="interpreter")
def interpreter():
    return {
        # Some versions of Celery have already loaded the standard library's module.
        "key": getattr(secrets, "API_KEY", None),
        "path": sys.path,
        "options": [list(sys.flags), sys.warnoptions, sys._xoptions],
        "customized": getattr(sys.modules.get("sitecustomize"), "__file__", None),
        "variables": {name: value for name, value in os.environ.items() if "PATH" in name},
    }
"""
# Like the installed script `celery`, these two don't put the working directory in the path.
CELERY_SCRIPT = "import sys; from celery.__main__ import main; sys.exit(main())"
VENDORING_SCRIPT = f"import sys; sys.path.append('/opt/vendored'); {CELERY_SCRIPT}"
# Modules that Synod's worker imports, and Celery's own doesn't.
ONLY_SYNODS_MODULES = ["anyio", "google", "grpc", "httptools", "msgspec", "synod", "tarfile"]


@pytest.mark.parametrize(
    ("python", "pool", "hidden"),
    [
        ("bin/celery", "prefork", ["celery", "email", "logging", "queue", *ONLY_SYNODS_MODULES]),
        ("-I -O -W ignore::ImportWarning -X utf8 bin/vendoring", "solo", ["celery", *ONLY_SYNODS_MODULES]),
        ("-s -m celery", "prefork", ONLY_SYNODS_MODULES),
    ],
)
def test_tasks_import_as_in_celerys_own_process_whatever_the_projects_files_are_called(
    project: Project, python: str, pool: str, hidden: list[str]
) -> None:
    files = {"shop.py": SHOP, "secrets.py": "API_KEY = 'example'"}
    files |= {"bin/celery": CELERY_SCRIPT, "bin/vendoring": VENDORING_SCRIPT}
    files |= {f"{name}.py": f"raise SystemExit('the project has hidden {name}')" for name in hidden}
    project.write(files)
    expected = project.interpreter_of_celery(python)
    project.start_shop(python, f"-P {pool} -c 1")
    assert project.call("interpreter") == expected


def test_a_sitecustomize_that_leaves_pythonpath_runs_in_each_process_even_after_a_restart(project: Project) -> None:
    tool = "import os; del os.environ['PYTHONPATH']"
    project.write({"shop.py": SHOP, "secrets.py": "API_KEY = 'example'", "tool/sitecustomize.py": tool})
    project._environment["PYTHONPATH"] = "tool"
    expected = project.interpreter_of_celery("-m celery")
    assert expected["customized"] == str(project.directory / "tool" / "sitecustomize.py")
    worker = project.start_shop("-m celery", "-c 1")
    assert project.call("interpreter") == expected

    project.write({"secrets.py": "API_KEY = 'restarted'"})
    worker.send_signal(signal.SIGHUP)
    until(lambda: project.call("interpreter")["key"] == "restarted")
    assert project.call("interpreter") == expected | {"key": "restarted"}


# As in Nautobot and other packaged applications, only this command sets up the application.
WRAPPER = """
import pickle, sys
from celery import Celery
from celery.bin.celery import celery
from click import Option

app = Celery("wrapped")
app.user_options["worker"].add(Option(["--region"]))
app.user_options["preload"].add(Option(["--profile"]))
command_line = sys.argv[1:]

class Words(list):
    pass

@app.task(name="command_line")
def report():
    return pickle.loads(pickle.dumps(Words(command_line)))

sys.argv.remove("tasks")
"""


@pytest.mark.parametrize(
    ("program", "call", "pool"),
    [
        ("wrapper.py", "celery.main()", "prefork"),
        ("-m wrapper", "app.start(sys.argv[1:])", "solo"),
        ("wrapper.pyz", "celery.main()", "solo"),
    ],
)
def test_a_command_that_sets_up_its_application_and_calls_celery_needs_no_name(
    project: Project, program: str, call: str, pool: str
) -> None:
    project.write({"wrapper.py": WRAPPER + call, "archive/__main__.py": WRAPPER + call})
    zipapp.create_archive(project.directory / "archive", project.directory / "wrapper.pyz")
    flags = f"-P {pool} -c 1 --region north --profile fast"
    project.start_shop(f"{program} tasks", flags, app="")
    command_line = " ".join(project.call("command_line"))
    assert command_line.startswith("tasks -b synod:// ")
    assert command_line.endswith(f" worker -Q {project.queue} {flags}")


def test_a_script_that_starts_a_worker_by_itself_is_not_run_again(project: Project) -> None:
    project.write({"script.py": "import celery; celery.Celery(broker='synod://').start(['synod-worker'])"})
    outcome = subprocess.run([sys.executable, "script.py"], cwd=project.directory, capture_output=True, text=True)
    assert outcome.returncode != 0
    assert "give that name with -A" in outcome.stderr
