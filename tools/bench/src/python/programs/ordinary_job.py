"""The job of the benchmark `ordinary`: it waits, and appends its end, its start and its customer to a file."""

import os
import time
from typing import Any

ENDS = os.open(os.environ["ENDS_FILE"], os.O_WRONLY | os.O_APPEND)


def wait(payload: dict[str, Any]) -> None:
    start_ms = time.monotonic() * 1000
    time.sleep(payload["waitMs"] / 1000)
    os.write(ENDS, f"{time.monotonic() * 1000} {start_ms} {payload['customer']}\n".encode())
