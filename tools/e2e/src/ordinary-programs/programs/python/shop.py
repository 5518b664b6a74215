"""What the other modules share. Their tasks read a quantity from a text, each with the help of a library."""

import os
import time

import synod


class NegativeQuantityError(Exception):
    pass


def checked(quantity: int) -> int:
    if quantity < 0:
        raise NegativeQuantityError(f"{quantity} is negative")
    return quantity


@synod.task(name="pid")
def pid() -> int:
    return os.getpid()


@synod.task(name="neighbour")
def neighbour(gate: str) -> int:
    """A healthy job that runs until the file `gate` exists."""
    while not os.path.exists(gate):
        time.sleep(0.05)
    return os.getpid()
