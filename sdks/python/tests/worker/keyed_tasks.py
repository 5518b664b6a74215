"""Tasks that send other jobs. A worker of version 0.8 can run them too."""

import synod


@synod.task(name="keyed.child")
def child() -> list[object]:
    spec = synod.current_context().spec
    return [spec.get("limit_key"), spec.get("priority")]


@synod.task(name="keyed.sender")
async def sender() -> list[object]:
    """Returns the keys of a called job, a submitted job, and a job whose client has its own option."""
    called, _priority = await synod.current_async_context().call("child", child.job())
    async with synod.AsyncClient(inherit_limit_key=True) as client:
        job_ids = [await child.adelay(), await client.submit(child.job())]
        return [called, *[(await client.get(job_id)).spec.get("limit_key") for job_id in job_ids]]


@synod.task(name="keyed.caller")
def caller() -> list[object]:
    context = synod.current_context()
    # Only their options tell the jobs apart, and each replay lists them in another order than the first attempt.
    priorities = [1, 2] if context.attempt == 1 else [2, 1]
    before = context.call_all("before", [child.with_options(priority=priority).job() for priority in priorities])
    context.wait_for_signal("upgraded")
    return [*before, context.call("after", child.job())]
