"""How many tasks move in one step. A mover that is killed leaves at most one batch on both brokers."""

MAX_TASKS = 500
MAX_BYTES = 1024 * 1024
"""A batch ends with the task that reaches this size."""
