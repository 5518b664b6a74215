import functools
import json
import os
import subprocess
import threading

import synod
from shop import checked


class PageError(Exception):
    pass


class Browser:
    def __init__(self) -> None:
        command = [os.environ["NODE"], os.environ["BROWSER_SCRIPT"]]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.lock = threading.Lock()

    def read(self, text: str) -> int:
        with self.lock:
            print(json.dumps({"text": text}), file=self.process.stdin, flush=True)
            answer = json.loads(self.process.stdout.readline())
        if "error" in answer:
            raise PageError(answer["error"])
        return answer["quantity"]


browser = Browser()


@functools.cache
def shared_browser() -> Browser:
    return Browser()


@synod.task
def browser_at_import(text: str) -> int:
    return checked(browser.read(text))


@synod.task
def lazy_browser(text: str) -> int:
    return checked(shared_browser().read(text))
