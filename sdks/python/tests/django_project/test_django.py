import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from synod.testing.cluster import LocalCluster, is_setting

ENVIRONMENT = {name: value for name, value in os.environ.items() if not is_setting(name)}


@pytest.fixture
def project(tmp_path: Path) -> Path:
    return Path(shutil.copytree(Path(__file__).with_name("project"), tmp_path / "project"))


def manage(project: Path, *arguments: str, status: int = 0) -> str:
    command = [sys.executable, "manage.py", *arguments]
    ended = subprocess.run(command, cwd=project, env=ENVIRONMENT, capture_output=True, text=True)
    assert ended.returncode == status, ended.stdout + ended.stderr
    return ended.stderr


def test_eager_mode_commits_and_settings(project: Path) -> None:
    assert "Ran 0 tests" not in manage(project, "test", "notes.test_without_worker")


def append(path: Path, *lines: str) -> None:
    with path.open("a", encoding="utf-8") as file:
        file.writelines(f"{line}\n" for line in lines)


def test_delay_on_commit_needs_no_default_database(project: Path) -> None:
    append(project / "settings.py", 'DATABASES["default"] = {}', 'DATABASES["other"]["TEST"] = {"DEPENDENCIES": []}')
    assert "Ran 4 tests" in manage(project, "test", "notes.test_without_default_database")


def test_the_checks_name_the_mistakes_in_tasks_although_nothing_imports_the_tasks_api(project: Path) -> None:
    append(
        project / "settings.py",
        'INSTALLED_APPS = ["synod.django", "notes"]',
        'TASKS["default"]["QUEUES"] += ["bulk mail", 7]',
        'TASKS["text"] = {**TASKS["default"], "QUEUES": "mail"}',
        'TASKS["keys"] = {**TASKS["default"], "QUEUES": ["default"], "QUEUE": "mail", "OPTIONS": {"retries": 3}}',
    )
    report = manage(project, "check", status=1)
    assert sorted(re.findall(r"\(synod\.(\w+)\)", report)) == ["E003", "E004", "E005", "E005", "E009"]
    assert "TASKS['default']['QUEUES'] has 'bulk mail'" in report


def test_the_checks_name_the_tasks_whose_names_or_queues_the_cluster_would_refuse(project: Path) -> None:
    append(project / "settings.py", 'TASKS["default"]["QUEUES"] = []', 'ROOT_URLCONF = "urls"')
    append(project / "urls.py", "import synod", "urlpatterns = []", '@synod.task(queue="a b")', "def export(): ...")
    append(project / "urls.py", "@synod.task", "def größe(): ...")
    append(project / "notes/mail.py", '@task(queue_name="c d")', "def digest(): ...", "@task()", "def grüße(): ...")
    report = manage(project, "check", status=1)
    assert sorted(re.findall(r"\(synod\.(\w+)\) The task (\S+)", report)) == [
        ("E005", "notes.mail.digest"),
        ("E005", "urls.export"),
        ("E006", "notes.mail.grüße"),
        ("E006", "urls.größe"),
    ]


def test_the_checks_warn_of_a_model_as_a_parameter_although_nothing_imports_the_task(project: Path) -> None:
    append(project / "notes/tasks/writing.py", "@synod.task", "def archive(note: Note): ...")
    [warning] = re.findall(r"\(synod\..*", manage(project, "check"))
    assert "W007) no value fits the parameter `note` of notes.tasks.writing.archive" in warning


def test_a_fixture_warns_that_it_overrides_eager_mode(project: Path) -> None:
    append(project / "settings.py", 'SYNOD = {"EAGER": True}')
    append(project / "test_fixture.py", "import django", "django.setup()", "def test(synod_test_client): ...")
    environment = {**ENVIRONMENT, "DJANGO_SETTINGS_MODULE": "settings"}
    command = [sys.executable, "-m", "pytest", "test_fixture.py"]
    assert 'overrides SYNOD["EAGER"]' in subprocess.check_output(command, cwd=project, env=environment, text=True)


def test_the_code_in_the_manual_passes_its_own_test(project: Path) -> None:
    page = Path(__file__).parents[4] / "docs/using/django.md"
    (project / "shop").mkdir()
    (project / "shop/__init__.py").touch()
    (project / "shop/models.py").write_text(
        "from django.db import models\n"
        "class Order(models.Model):\n"
        "    product, quantity, receipt = models.TextField(), models.IntegerField(), models.TextField()\n"
    )
    for name, code in re.findall(r"```python file=(\S+)\n(.*?)```", page.read_text(), re.DOTALL):
        with (project / name if name == "settings.py" else project / "shop" / name).open("a") as file:
            file.write(code)
    assert "Ran 1 test" in manage(project, "test", "shop")


def test_the_worker_and_the_backend(project: Path, tmp_path: Path) -> None:
    manage(project, "migrate", "--run-syncdb")
    with LocalCluster(agents=0) as cluster:
        # The worker starts in another folder, and only the settings that a flag names have the cluster's address.
        (tmp_path / "conf").mkdir()
        connection = {"ADDRESS": cluster.addresses, "TOKEN": cluster.token}
        (tmp_path / "conf/live.py").write_text(f"from settings import *\nSYNOD = {connection}\n")
        settings = ["--settings=live", f"--pythonpath={tmp_path / 'conf'}"]
        flags = ["--processes=1", "--id=django", "--preload", "--queues=default,mail"]
        command = [sys.executable, "project/manage.py", "synod_worker", *settings, *flags]
        with subprocess.Popen(command, cwd=tmp_path, env=ENVIRONMENT) as worker:
            try:
                assert "Ran 0 tests" not in manage(project, "test", "notes.test_with_worker", *settings)
                assert "_sqlite3" not in Path(f"/proc/{worker.pid}/maps").read_text(), (
                    "the supervisor holds the project"
                )
                worker.terminate()
                assert worker.wait() == 0
            finally:
                worker.kill()


@pytest.mark.parametrize("module", ["__init__", "writing"])
def test_an_import_error_in_the_tasks_stops_the_worker(project: Path, module: str) -> None:
    (project / f"notes/tasks/{module}.py").write_text("import missing_library\n")
    assert "No module named 'missing_library'" in manage(project, "synod_worker", "--processes=1", status=1)
