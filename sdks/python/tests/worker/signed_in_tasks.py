"""The handlers of the tests of single sign-on."""

import os
import time
from pathlib import Path

import synod


@synod.handler("long")
def long() -> None:
    Path("started").touch()
    while not Path("release").exists():
        time.sleep(0.01)


@synod.handler("call_cluster")
def call_cluster() -> int:
    synod.default_client().sso.providers()
    return os.getpid()
