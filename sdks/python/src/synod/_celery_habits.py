"""What to write instead of the options and attributes that users of Celery know."""

from collections.abc import Iterable, Mapping

_RETRY_POLICY = "set the delays and `max_attempts` in `retry`, a synod.models.RetryPolicy"
_MAX_ATTEMPTS = (
    'write `retry={"max_attempts": N}`, where N also counts the first try. '
    "Unless the task has `retry_for`, add `retry_for=()`, or every error is retried"
)
_WORKFLOW = "use a synod.Workflow whose steps are `task.job(…)`"
_JOB = "describe a job with `task.job(…)`, and pass it to a client, a schedule or a synod.Workflow"
_MANY = "use `synod.default_client().submit_many(task.job(…) for …)`"
_RESULT = "use `synod.default_client().result(job_id)`"
_STATE = "read `synod.default_client().get(job_id).state`"

OPTIONS: Mapping[str, str] = {
    "bind": "remove it and the parameter `self`, and call `synod.current_context()` in the function",
    "base": "put what the base class does into a function with @synod.middleware",
    "max_retries": _MAX_ATTEMPTS,
    "autoretry_for": "write `retry_for=(SomeError,)`, which first waits 1 s unless `retry` sets the delays",
    "dont_autoretry_for": 'write `retry={"not_retried_errors": ["SomeError"]}`, and list its subclasses too',
    "retry_kwargs": _MAX_ATTEMPTS,
    "default_retry_delay": _RETRY_POLICY,
    "retry_backoff": _RETRY_POLICY,
    "retry_backoff_max": _RETRY_POLICY,
    "retry_jitter": _RETRY_POLICY,
    "retry_policy": "remove it: the client repeats a submission until its `deadline`",
    "time_limit": "write `timeout=timedelta(…)`",
    "soft_time_limit": "write `soft_timeout=timedelta(…)`",
    "countdown": "write `delay=timedelta(…)`",
    "eta": "write `run_at`, with a datetime that has a time zone",
    "expires": "write `expires_at` with a datetime, or `schedule_to_start_timeout` with a timedelta",
    "rate_limit": "give the task a `queue`, and set that queue's `rate`",
    "acks_late": 'remove it: a job whose worker is lost runs again, unless it has `mode="atMostOnce"`',
    "reject_on_worker_lost": "to run a job again after its process has crashed, give it `retry` without `retry_for`",
    "ignore_result": "remove it, and return None if the result is not needed or is not JSON",
    "track_started": "remove it: a job's record always shows that it runs",
    "serializer": "remove it: arguments are JSON, converted by their annotations",
    "pydantic": "remove it: pydantic's models are converted by their annotations",
    "task_id": "the cluster chooses ids: use `unique_key` to find a job, or `idempotency_key` to submit it only once",
    "headers": "write `labels`",
    "routing_key": "write `queue`, or `worker_labels` to choose the workers",
    "link": _WORKFLOW,
    "link_error": "write `on_failure=other_task.job(…)`",
    "args": "pass the arguments to `.delay(…)`",
    "kwargs": "pass the arguments to `.delay(…)`",
}

TASK_ATTRIBUTES: Mapping[str, str] = {
    "apply_async": "write `task.with_options(delay=…, queue=…).delay(…)`",
    "apply_async_on_commit": "write `task.with_options(delay=…, queue=…).delay_on_commit(…)`",
    "apply": "call the task like a function, or use `synod.testing.run_handler(task.job(…))`",
    "run": "call the task like a function",
    "s": _JOB,
    "si": _JOB,
    "signature": _JOB,
    "subtask": _JOB,
    "map": _MANY,
    "starmap": _MANY,
    "chunks": _MANY,
    "request": "use `synod.current_context()`",
    "retry": "use `synod.current_context().retry(delay)`",
    "max_retries": "read `synod.current_context().is_last_try`",
    "update_state": "use `synod.current_context().progress(fraction, text)`",
    "AsyncResult": _RESULT,
}

RESULT_ATTRIBUTES: Mapping[str, str] = {
    "get": _RESULT,
    "wait": _RESULT,
    "result": _RESULT,
    "id": "this str is the job's id",
    "task_id": "this str is the job's id",
    "state": _STATE,
    "status": _STATE,
    "ready": _STATE,
    "successful": _STATE,
    "failed": _STATE,
    "revoke": "use `synod.default_client().cancel(job_id)`",
    "forget": "use `synod.default_client().delete(job_id)`",
}


def refuse_celery_options(names: Iterable[str]) -> None:
    """Raises one TypeError for all of Celery's options among the names."""
    if problems := [f"`{name}` is Celery's option: {OPTIONS[name]}" for name in names if name in OPTIONS]:
        raise TypeError(". ".join(problems))


def missing_attribute(owner: object, name: str, advice: Mapping[str, str]) -> AttributeError:
    message = f"{type(owner).__name__!r} object has no attribute {name!r}"
    return AttributeError(f"{message}: {advice[name]}" if name in advice else message)
