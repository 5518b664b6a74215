import functools

import sqlalchemy
import synod
from shop import checked
from sqlalchemy.orm import Session

# The variables PGHOST, PGPORT, PGUSER and PGDATABASE have the rest.
URL = "postgresql+psycopg://"
QUERY = sqlalchemy.text("select cast(:text as integer)")

engine = sqlalchemy.create_engine(URL)


@functools.cache
def shared_engine() -> sqlalchemy.Engine:
    return sqlalchemy.create_engine(URL, pool_pre_ping=True)


@synod.task
def engine_at_import(text: str) -> int:
    with Session(engine) as session, session.begin():
        return checked(session.scalar(QUERY, {"text": text}))


@synod.task
def lazy_engine(text: str) -> int:
    with shared_engine().begin() as connection:
        return checked(connection.scalar(QUERY, {"text": text}))
