import subprocess
import sys
from pathlib import Path

SHARED = """
import functools, synod
task = functools.partial(synod.task, priority=1)
def background(**options):
    return lambda function: task(function, **options)
class Jobs:
    def add(self, function):
        from synod import task as declare
        return declare(function)
jobs = Jobs()
def timed(function):
    return function
"""
WITH_TASK = {
    "partial": "from shared import task\n@task\ndef send(): ...",
    "renamed": "from synod import task as job\n@job\nasync def send(): ...",
    "wrapper": "import os, shared as s\n@s.background(queue='mail')\ndef send(): ...",
    "method": "from shared import jobs\n@jobs.add\ndef send(): ...",
    "star": "from .partial import *\nif True:\n    @task\n    def send(): ...",
    "relative": "from . import renamed\n@renamed.job\ndef send(): ...",
    "called": "import shop.renamed\ndef send(): ...\nsend = shop.renamed.job(send)",
    "computed": "import synod\ntask = vars(synod)['task']\n@task\ndef send(): ...",
}
WITHOUT_TASK = {
    "script": "import synod\nfrom .called import send\njob_id = send.delay()",
    "receivers": "from shared import timed\n@timed\ndef receive(): ...",
    "other_queue": "from missing_library import task\n@task\ndef send(): ...",
    "circular": "from .circular import task\n@task.task\ndef send(): ...",
    "template": "{{ not Python",
}
PROGRAM = """
from django.conf import settings
settings.configure(INSTALLED_APPS=["synod.django", "shop"])
from synod.tasks import import_handlers
print(*sorted(import_handlers(["synod.django._worker"])))
"""


def test_a_worker_imports_the_modules_whose_decorators_lead_to_synod_and_no_others(tmp_path: Path) -> None:
    (tmp_path / "shared.py").write_text(SHARED)
    (tmp_path / "shop").mkdir()
    for name, source in WITH_TASK.items():
        (tmp_path / f"shop/{name}.py").write_text(source)
    for name, source in WITHOUT_TASK.items():
        (tmp_path / f"shop/{name}.py").write_text(f"raise AssertionError\n{source}")
    ended = subprocess.run([sys.executable, "-c", PROGRAM], cwd=tmp_path, capture_output=True, text=True)
    assert ended.stderr == ""
    assert ended.stdout.split() == [f"shop.{name}.send" for name in sorted(WITH_TASK)]
