"""Assembles the journal of an attempt that runs without a worker, as in a test, with the safeguards that it needs."""

from synod._journal.entries import Store
from synod._journal.journal import Journal
from synod._journal.operations import OPERATIONS
from synod.context import Context
from synod.worker.safeguards.error_classes import search_class
from synod.worker.safeguards.held_up_waits import describe_held_up_wait
from synod.worker.safeguards.unawaited_steps import AsyncioTasks


def create_guarded_journal(context: Context, store: Store) -> Journal:
    journal = Journal(context, store, OPERATIONS)
    journal.search_class = search_class
    journal.describe_held_up_wait = describe_held_up_wait
    journal.forgotten.inspector = AsyncioTasks()
    return journal
