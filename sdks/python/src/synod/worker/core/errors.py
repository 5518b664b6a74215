class WorkerError(Exception):
    """The worker can't start or continue. The message is for the person who runs it."""
