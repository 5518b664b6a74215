"""The methods that turn a call of a task into a job, and submit it."""

from __future__ import annotations

from collections.abc import Coroutine, Mapping
from typing import TYPE_CHECKING, Any, Generic, ParamSpec, TypeVar, overload

from synod import _default_client, _delay
from synod._celery_habits import TASK_ATTRIBUTES, missing_attribute, refuse_celery_options
from synod._invocation.options import with_defaults
from synod.handlers import HandlerJob
from synod.tasks._arguments import ITEM

if TYPE_CHECKING:
    from typing_extensions import Unpack

    from synod.client import JobId
    from synod.models import JobOptions
    from synod.tasks._task import Task

    class SubmitOptions(JobOptions, total=False):
        """The options of a job, and those of its submission."""

        secret_payload: bool
        """The cluster shows the arguments only to the worker."""
        idempotency_key: str | None
        """Submitting the same job with the same key returns the first job's id."""


Parameters = ParamSpec("Parameters")
Returned = TypeVar("Returned", covariant=True)
"""What a direct call returns. For an `async def`, that is a coroutine, and a job's result is what it gives."""
Result = TypeVar("Result")


class TaskWithOptions(Generic[Parameters, Returned]):
    """Submits a task's jobs with certain options. The methods take the function's own arguments.

    They raise TypeError if the arguments don't fit the signature, and InvalidPayload if one has the wrong type.
    """

    def __init__(self, task: Task[Parameters, Returned], options: Mapping[str, Any]) -> None:
        self._task = task
        self._overrides = options

    def with_options(self, **options: Unpack[SubmitOptions]) -> TaskWithOptions[Parameters, Returned]:
        """Overrides the task's defaults, as in `resize.with_options(queue="slow").delay(7)`. None keeps a default."""
        refuse_celery_options(options)
        if own_options := options.keys() & {"retry_for", "soft_timeout"}:
            raise TypeError(f"`{min(own_options)}` applies to all jobs of a function: give it to @synod.task")
        return TaskWithOptions(self._task, with_defaults(options, self._overrides))

    @overload
    def job(
        self: TaskWithOptions[Parameters, Coroutine[Any, Any, Result]],
        /,
        *args: Parameters.args,
        **kwargs: Parameters.kwargs,
    ) -> HandlerJob[Result]: ...

    @overload
    def job(self, /, *args: Parameters.args, **kwargs: Parameters.kwargs) -> HandlerJob[Returned]: ...

    def job(self, /, *args: Any, **kwargs: Any) -> HandlerJob[Any]:
        """Describes a job without submitting it. Pass it to a client, or use it in a schedule or a workflow."""
        if self._idempotency_key is not None:
            raise TypeError("`idempotency_key` belongs to a submission: give it to the client's `submit`")
        return self._job(args, kwargs)

    @overload
    def delay(
        self: TaskWithOptions[Parameters, Coroutine[Any, Any, Result]],
        /,
        *args: Parameters.args,
        **kwargs: Parameters.kwargs,
    ) -> JobId[Result]: ...

    @overload
    def delay(self, /, *args: Parameters.args, **kwargs: Parameters.kwargs) -> JobId[Returned]: ...

    def delay(self, /, *args: Any, **kwargs: Any) -> JobId[Any]:
        """Submits a job through `synod.default_client()`, and returns its id once the cluster has stored it."""
        return self._submit(self._single_job(args, kwargs))

    @overload
    async def adelay(
        self: TaskWithOptions[Parameters, Coroutine[Any, Any, Result]],
        /,
        *args: Parameters.args,
        **kwargs: Parameters.kwargs,
    ) -> JobId[Result]: ...

    @overload
    async def adelay(self, /, *args: Parameters.args, **kwargs: Parameters.kwargs) -> JobId[Returned]: ...

    async def adelay(self, /, *args: Any, **kwargs: Any) -> JobId[Any]:
        """Like `delay`, without blocking the event loop. If the call is cancelled, the job may still be submitted."""
        job_id: JobId[Any] = await _default_client.run_blocking(self._submit, self._single_job(args, kwargs))
        return job_id

    def delay_on_commit(self, /, *args: Parameters.args, **kwargs: Parameters.kwargs) -> None:
        """Submits a job when Django's transaction commits, and not if it is rolled back. Checks the job at once."""
        _delay.submit_after_commit(self._single_job(args, kwargs), self._idempotency_key)

    if not TYPE_CHECKING:

        def __getattr__(self, name):
            raise missing_attribute(self, name, TASK_ATTRIBUTES)

    @property
    def _idempotency_key(self) -> str | None:
        return self._overrides.get("idempotency_key")

    def _job(self, args: tuple[Any, ...], kwargs: Mapping[str, Any]) -> HandlerJob[Any]:
        options = {name: value for name, value in self._overrides.items() if name != "idempotency_key"}
        return self._task.job_by_name(self._task._signature.arguments_of(args, kwargs), **options)

    def _single_job(self, args: tuple[Any, ...], kwargs: Mapping[str, Any]) -> HandlerJob[Any]:
        if any(value is ITEM for value in (*args, *kwargs.values())):
            raise TypeError("synod.ITEM works only in a workflow, as in step(name, task.job(synod.ITEM), for_each=…)")
        return self._job(args, kwargs)

    def _submit(self, job: HandlerJob[Result]) -> JobId[Result]:
        return _delay.submit_now(job, self._idempotency_key)
