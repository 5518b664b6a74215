import functools
import os

import synod


class Storage:
    """A client that configures its library through a variable."""

    def __init__(self, key_file: str) -> None:
        os.environ["SHOP_KEY_FILE"] = key_file

    def account(self) -> str:
        return os.environ.get("SHOP_KEY_FILE", "the default account")


@functools.cache
def shared_storage() -> Storage:
    return Storage("shop.json")


@synod.task
def account() -> str:
    return shared_storage().account()
