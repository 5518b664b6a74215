"""`celery synod-move`, which moves an application's waiting tasks from Redis to Synod, or back.

A task is removed from its source only after the destination has it, so a mover that is killed loses nothing.
`from_redis` and `to_redis` each explain how the next run knows what has already arrived.
"""
