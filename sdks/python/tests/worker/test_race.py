import asyncio
import gc
import weakref

from synod.worker.core.tasks import race


class Call:
    async def time_out(self) -> None:
        raise TimeoutError


def test_a_failed_race_frees_its_call_without_a_garbage_collection() -> None:
    async def fail() -> weakref.ref[Call]:
        call = Call()
        try:
            await race(call.time_out(), asyncio.Event().wait())
        except TimeoutError:
            return weakref.ref(call)
        raise AssertionError("the race didn't fail")

    gc.disable()
    try:
        assert asyncio.run(fail())() is None
    finally:
        gc.enable()
