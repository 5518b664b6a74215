"""Gives the limit key of a block to the jobs that its `on_commit` callbacks send.

A transaction often commits after the block has ended, as with `ATOMIC_REQUESTS` and a block in the view. Django has no
hook for registering a callback, so this module wraps that method.
"""

import functools
from collections.abc import Callable
from typing import Any

from django.db.backends.base.base import BaseDatabaseWrapper

from synod._key_blocks import OpenBlock, open_blocks
from synod._variable_scope import VariableScope


@functools.cache
def extend_on_commit() -> None:
    on_commit = BaseDatabaseWrapper.on_commit

    @functools.wraps(on_commit)
    def on_commit_in_block(self: BaseDatabaseWrapper, func: Callable[[], Any], *args: Any, **kwargs: Any) -> None:
        blocks = open_blocks.get()
        # Django refuses a callback that can't be called.
        on_commit(self, _in_blocks(blocks, func) if blocks and callable(func) else func, *args, **kwargs)

    BaseDatabaseWrapper.on_commit = on_commit_in_block  # type: ignore[method-assign]


def _in_blocks(blocks: tuple[OpenBlock, ...], callback: Callable[[], Any]) -> Callable[[], Any]:
    @functools.wraps(callback)
    def call() -> Any:
        with VariableScope(open_blocks, blocks):
            return callback()

    return call
