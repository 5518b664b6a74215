"""Counts the function calls of Synod's Python client, and answers each line of its input with one line.

`submit 20` submits that many jobs one by one. `read` prints the calls since the last `read`, as JSON.
"""

import cProfile
import json
import os
import sys
from pathlib import Path
from types import CodeType

import synod

LIBRARY = Path(synod.__file__).parent
# These are functions only before Python 3.12.
COMPREHENSIONS = {"<listcomp>", "<dictcomp>", "<setcomp>"}
PAYLOAD_TEXT_LENGTH = 190


@synod.handler("without-a-worker")
def noop(payload: dict[str, str]) -> None:
    pass


def call_site(code: CodeType, calls: int) -> dict[str, object]:
    path = Path(code.co_filename)
    is_library = path.is_relative_to(LIBRARY)
    return {
        "file": str(path.relative_to(LIBRARY.parent)) if is_library else f"python:{Path(*path.parts[-2:])}",
        "name": code.co_name,
        "calls": calls,
        "isRuntime": not is_library or code.co_name in COMPREHENSIONS,
    }


def main() -> None:
    client = synod.Client(os.environ["SERVER_URL"])
    profile = cProfile.Profile(builtins=False)
    for line in sys.stdin:
        match line.split():
            case ["submit", jobs]:
                payloads = [{"text": str(job).ljust(PAYLOAD_TEXT_LENGTH, "x")} for job in range(int(jobs))]
                with profile:
                    for payload in payloads:
                        client.submit(noop.job(payload))
                print("submitted", flush=True)
            case ["read"]:
                entries = profile.getstats()
                sites = [call_site(it.code, it.callcount) for it in entries if isinstance(it.code, CodeType)]
                profile.clear()
                print(json.dumps(sites), flush=True)


if __name__ == "__main__":
    main()
