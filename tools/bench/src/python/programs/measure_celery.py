"""One turn of the `celery` benchmark. It reads the size of a backlog, and prints its figures as JSON."""

import json
import os
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from typing import Any

from celery import chord
from celery_application import ECHO, IS_ON_SYNOD, WORK

SYNOD_WORKER = f"synod worker --celery=celery_application:app --processes=4 --address={os.getenv('GRPC_ADDRESS')}"
CELERY_WORKER = "celery --app=celery_application worker --concurrency=4 --loglevel=info"
SUFFIXES = {False: "", True: ", acks_late"}
RESULT_TIMEOUT_SECONDS = 300


def elapsed_ms(call: Callable[..., object], *arguments: object) -> float:
    started = time.perf_counter()
    call(*arguments)
    return 1000 * (time.perf_counter() - started)


def await_result(signature: Any) -> None:
    signature.delay().get(RESULT_TIMEOUT_SECONDS)


@contextmanager
def running_worker(log: Path) -> Iterator[subprocess.Popen[bytes]]:
    command = [sys.executable, "-m", *(SYNOD_WORKER if IS_ON_SYNOD else CELERY_WORKER).split()]
    with log.open("w") as output, subprocess.Popen(command, stdout=output, stderr=output) as worker:
        try:
            yield worker
        except Exception:
            print(log.read_text(), file=sys.stderr)
            raise
        finally:
            worker.terminate()


def backlog_rate(ends_file: Path, size: int, worker: subprocess.Popen[bytes]) -> float:
    while len(lines := ends_file.read_text().splitlines()) < size:
        if worker.poll() is not None:
            raise RuntimeError("the worker has exited")
        time.sleep(0.25)
    margin = size // 10
    ends = sorted(map(float, lines))[margin:-margin]
    return (len(ends) - 1) / (ends[-1] - ends[0])


def process_tree(pid: int) -> Iterator[int]:
    yield pid
    for children in Path(f"/proc/{pid}/task").glob("*/children"):
        for child in children.read_text().split():
            yield from process_tree(int(child))


def memory_mib(pid: int) -> float:
    lines = Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines()
    return sum(int(line.split()[1]) for line in lines if line.startswith("Pss:")) / 1024


def measure(tasks: int, directory: Path) -> dict[str, float]:
    backlogs: dict[Path, int] = {}
    delays_ms: list[float] = []
    for duration_ms, size in ((5, tasks), (50, tasks // 4)):
        for late, task in WORK.items():
            ends_file = directory / f"backlog, {duration_ms} ms{SUFFIXES[late]}"
            ends_file.touch()
            backlogs[ends_file] = size
            delays_ms += [elapsed_ms(task.delay, duration_ms, str(ends_file)) for _ in range(size)]
    figures = {"delay()": median(delays_ms)}

    with running_worker(directory / "worker.log") as worker:
        for ends_file, size in backlogs.items():
            figures[ends_file.name] = backlog_rate(ends_file, size, worker)
        for late, task in ECHO.items():
            figures[f"result{SUFFIXES[late]}"] = median(elapsed_ms(await_result, task.s(0)) for _ in range(tasks // 8))
        pids = list(process_tree(worker.pid))
        figures["worker memory"] = sum(map(memory_mib, pids))
        figures["worker processes"] = len(pids)
        members = [ECHO[False].s(number) for number in range(1_000)]
        figures["chord of 1,000"] = elapsed_ms(await_result, chord(members, ECHO[False].s())) / 1000
    return figures


if __name__ == "__main__":
    with TemporaryDirectory(prefix="synod-bench-") as name:
        measured = measure(int(input()), Path(name))
    print(json.dumps(measured), flush=True)
