import atexit
import functools

import synod
from psycopg_pool import AsyncConnectionPool, ConnectionPool
from shop import checked

QUERY = "select %s::integer"

pool = ConnectionPool(min_size=1, open=True)
atexit.register(pool.close)

async_pool = AsyncConnectionPool(min_size=1, open=False)


@synod.on_process_start
async def open_async_pool() -> None:
    await async_pool.open()


@synod.on_process_stop
async def close_async_pool() -> None:
    await async_pool.close()


@functools.cache
def shared_pool() -> ConnectionPool:
    created = ConnectionPool(min_size=1, open=True)
    atexit.register(created.close)
    return created


@synod.task
def pool_at_import(text: str) -> int:
    with pool.connection() as connection:
        return checked(connection.execute(QUERY, [text]).fetchone()[0])


@synod.task
def lazy_pool(text: str) -> int:
    with shared_pool().connection() as connection:
        return checked(connection.execute(QUERY, [text]).fetchone()[0])


@synod.task
async def async_pool_at_start(text: str) -> int:
    async with async_pool.connection() as connection:
        cursor = await connection.execute(QUERY, [text])
        return checked((await cursor.fetchone())[0])
