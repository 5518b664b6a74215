"""The supervisor's cache of downloaded values."""

import asyncio
from random import Random

import pytest

from synod._journal.entries import ProblemKind, ValueProblem
from synod.worker.core.values.value import Value
from synod.worker.core.values.value_cache import ValueCache

CHUNKS = [bytes(1024)]


class Reader:
    """Reads through a cache that has room for 100 values."""

    def __init__(self) -> None:
        self.cache = ValueCache(Random(1), 100 * 1024)
        self.downloads = 0

    async def read(self, name: str, problem: ValueProblem | None = None) -> Value | ValueProblem:
        async def download() -> Value | ValueProblem:
            self.downloads += 1
            await asyncio.sleep(0)
            return problem or Value(name, CHUNKS)

        return await self.cache.read(name, download)

    async def replay(self, job: str, values: int) -> int:
        """Reads the same values ten times in order, and returns the number of downloads."""
        self.downloads = 0
        for name in [f"{job}-{index}" for index in range(values)] * 10:
            assert await self.read(name) == Value(name, CHUNKS)
        return self.downloads


def test_a_replay_that_is_a_tenth_larger_than_the_cache_still_finds_most_of_its_values() -> None:
    reader = Reader()
    asyncio.run(reader.replay("a", 110))
    assert 100 <= asyncio.run(reader.replay("a", 110)) < 1100 / 3


def test_the_values_of_finished_jobs_give_way_to_those_of_a_new_one() -> None:
    reader = Reader()
    assert asyncio.run(reader.replay("old", 100)) == 100
    assert asyncio.run(reader.replay("new", 50)) < 65


@pytest.mark.parametrize(("cancelled", "downloads"), [(0, 2), (1, 1)])
def test_concurrent_readers_share_a_download_although_one_of_them_is_cancelled(cancelled: int, downloads: int) -> None:
    async def check() -> None:
        reader = Reader()
        tasks = [asyncio.create_task(reader.read("a")) for _ in range(4)]
        await asyncio.sleep(0)
        tasks.pop(cancelled).cancel()
        assert await asyncio.gather(*tasks) == [Value("a", CHUNKS)] * 3
        assert reader.downloads == downloads

    asyncio.run(check())


@pytest.mark.parametrize("kind", ["notHeld", "unavailable"])
def test_of_the_failures_of_a_download_only_an_outage_is_shared_and_none_is_kept(kind: ProblemKind) -> None:
    async def check() -> None:
        reader, problem = Reader(), ValueProblem(kind, "the cause")
        _, second = await asyncio.gather(reader.read("a", problem), reader.read("a"))
        assert second == (problem if kind == "unavailable" else Value("a", CHUNKS))
        assert await reader.read("a") == Value("a", CHUNKS)

    asyncio.run(check())
