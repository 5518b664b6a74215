"""The old or the new code of an order, for `patches.spec.ts`. `patched-worker.ts` is its twin."""

import json
import os
import threading
from pathlib import Path

import synod


@synod.handler("order")
def order(payload: dict[str, str], context: synod.Context) -> None:
    def reach(point: str) -> None:
        """Notes that the job has come to a point. The first attempt stays at its point until the worker is killed."""
        with Path(os.environ["TRACE_FILE"]).open("a") as trace:
            trace.write(json.dumps({"jobId": context.job_id, "point": point}) + "\n")
        if context.attempt == 1 and point.startswith(payload["hangsAt"]):
            threading.Event().wait()

    context.step("reserve", lambda: reach("reserve"))
    reach("before the patch")
    charge = "charge with tax" if os.environ["CODE"] == "new" and context.patched("tax") else "charge"
    reach("after the patch")
    context.step(charge, lambda: reach(charge))
    reach("before the wait")
    context.wait_for_signal("delivered")
