"""The options of a worker, once they are parsed and checked."""

import os
from dataclasses import dataclass, field
from typing import Any


@dataclass(frozen=True, kw_only=True)
class WorkerOptions:
    modules: list[str]
    celery: str | None
    celery_command: str | None
    """The command line of `celery synod-worker`, if that has started the worker."""
    celery_queue_prefix: str | None
    """The queue prefix that the command has read from the application."""
    remove_at_exit: str | None
    """The file of the command's `--pidfile`."""
    hostname: str | None
    """Celery's node name, whose defaults and placeholders Celery fills in."""
    processes: int
    has_default_processes: bool
    """Whether `--processes` was left out, so that Celery's settings may replace the number."""
    concurrency: int
    max_jobs_per_process: int | None
    max_memory_bytes: int | None
    reload: bool
    preload: bool
    disabled_safeguards: list[str]
    inherit_limit_key: bool | None
    worker_id: str
    queues: list[str]
    labels: dict[str, str]
    resources: dict[str, float]
    stop_timeout_seconds: float
    log_level: str
    addresses: list[str]
    submit_addresses: list[str] | None
    token: str | None = field(repr=False)
    submit_token: str | None = field(repr=False)
    identity_token_file: str | None
    submit_identity_token_file: str | None
    tls_ca: str | None
    tls_cert: str | None
    tls_key: str | None
    insecure: bool

    @property
    def capacity(self) -> int:
        return self.processes * self.concurrency

    @property
    def replaces_processes(self) -> bool:
        """Whether healthy processes are replaced too."""
        return self.reload or self.max_jobs_per_process is not None or self.max_memory_bytes is not None

    @property
    def uses_tls(self) -> bool:
        return bool(self.tls_ca or self.tls_cert or self.tls_key)

    @property
    def client_arguments(self) -> dict[str, Any]:
        """The arguments of a `Client` for the worker's cluster. No variable fills in another value."""
        token, file = self.submit_token, self.submit_identity_token_file
        if not token and not file:
            token, file = self.token, self.identity_token_file
        files = {"identity_token_file": file, "tls_ca": self.tls_ca, "tls_cert": self.tls_cert, "tls_key": self.tls_key}
        return {
            "address": self.submit_addresses or self.addresses,
            "token": token or None,
            "insecure": self.insecure,
            # A handler may change the working directory before the client reads the files.
            **{name: os.path.abspath(path) if path else "" for name, path in files.items()},
        }
