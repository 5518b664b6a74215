"""The task of the `breadth` benchmark."""

import synod


@synod.task
def increment(number: int) -> int:
    return number + 1
