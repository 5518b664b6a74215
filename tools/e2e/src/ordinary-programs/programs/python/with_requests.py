import functools
import os
from concurrent.futures import ThreadPoolExecutor

import requests
import synod
from shop import checked

session = requests.Session()


@functools.cache
def shared_session() -> requests.Session:
    return requests.Session()


def fetch(http: requests.Session, text: str) -> int:
    response = http.get(f"{os.environ['STOCK_URL']}/stock/{text}")
    response.raise_for_status()
    return response.json()


@synod.task
def session_at_import(text: str) -> int:
    return checked(fetch(session, text))


@synod.task
def lazy_session_in_threads(text: str) -> int:
    with ThreadPoolExecutor(4) as threads:
        return checked(max(threads.map(fetch, [shared_session()] * 8, [text] * 8)))
