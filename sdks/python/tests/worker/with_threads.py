"""A module whose import starts two threads, and restarts one of them after a fork."""

import os
import threading
import warnings

import synod


def start(name: str) -> None:
    threading.Thread(target=threading.Event().wait, name=name, daemon=True).start()


warnings.simplefilter("error", synod.SynodWarning)
start("mail-sender")
start("span-exporter")
os.register_at_fork(after_in_child=lambda: start("span-exporter"))


@synod.handler("describe")
def describe() -> int:
    return os.getpid()
