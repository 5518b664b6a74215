"""The operations that `Context` performs on its journal, by name."""

from synod._journal.calls import call
from synod._journal.journal import Operations
from synod._journal.restart import restart
from synod._journal.steps import step
from synod._journal.waits import receive, sleep, wait_for_signal

OPERATIONS = Operations(step, sleep, wait_for_signal, receive, call, restart)
