import functools
import multiprocessing
from concurrent.futures import ProcessPoolExecutor

import synod
from shop import checked

kept: list[bytes] = []


@synod.task
def pool(text: str) -> int:
    with multiprocessing.Pool(2) as processes:
        return checked(max(processes.map(int, [text] * 4)))


@synod.task
def fork_server_pool(text: str) -> int:
    """The fork server, which is the default from Python 3.14 on, outlives the pool."""
    with multiprocessing.get_context("forkserver").Pool(2) as processes:
        return checked(max(processes.map(int, [text] * 4)))


@synod.task
def executor(text: str) -> int:
    """After an error, `map` would cancel calls, and before Python 3.11.3 that can hang the shutdown (gh-94440)."""
    with ProcessPoolExecutor(2) as processes:
        calls = [processes.submit(int, text) for _ in range(4)]
        return checked(max(call.result() for call in calls))


@functools.cache
def shared_executor() -> ProcessPoolExecutor:
    return ProcessPoolExecutor(1)


@synod.task
def lazy_executor(text: str) -> int:
    return checked(shared_executor().submit(int, text).result())


@synod.task
def leak(mebibytes: int) -> int:
    with multiprocessing.get_context("spawn").Pool(1) as processes:
        size = processes.apply(int, [mebibytes * 2**20])
    kept.append(b"x" * size)
    return len(kept)
