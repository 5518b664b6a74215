"""Durable steps: a handler's named steps and waits, whose outcomes a later attempt gets instead of repeating them.

`steps`, `waits`, `calls` and `restart` implement the context's methods, and `journal` has the state that they share
during one attempt. None of them knows where a journal is kept: the worker, the test clients and a context that is
built by hand each supply an `entries.Store`.
"""
