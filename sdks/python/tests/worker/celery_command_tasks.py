"""A Celery application with options of its own, whose settings have a namespace as they do with Django."""

import os
import time
from pathlib import Path
from typing import Any

from celery import Celery, bootsteps, signals
from celery.exceptions import SoftTimeLimitExceeded
from click import Option

app = Celery("command")
app.config_from_object(
    {
        "CELERY_WORKER_PREFETCH_MULTIPLIER": 8,
        "CELERY_BEAT_SCHEDULE": {"tick": {"task": "tick", "schedule": 0.1, "options": {"queue": Path.cwd().name}}},
    },
    namespace="CELERY",
)
app.user_options["worker"].add(Option(["--region"], type=Path))
app.user_options["preload"].add(Option(["--profile"]))
seen: dict[str, object] = {"importer": os.getpid()}


class Region(bootsteps.Step):
    def __init__(self, parent: Any, region: Path | None = None, **_: object) -> None:
        seen["region"] = region and region.name


app.steps["worker"].add(Region)


@signals.user_preload_options.connect
def note_profile(options: dict[str, Any], **_: object) -> None:
    seen.update(options)


@signals.beat_embedded_init.connect
def note_beat(**_: object) -> None:
    Path("beat.pid").write_text(str(os.getpid()))


@app.task(name="describe")
def describe() -> dict[str, object]:
    return {**seen, "pid": os.getpid(), "prefetch": app.conf.worker_prefetch_multiplier}


@app.task(name="tick", ignore_result=True)
def tick() -> None:
    Path("ticked").touch()


@app.task(name="outlast")
def outlast() -> str:
    try:
        time.sleep(1000)
    except SoftTimeLimitExceeded:
        return "interrupted"
    return "slept"
