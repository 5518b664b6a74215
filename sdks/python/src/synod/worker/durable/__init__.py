"""Durable steps: a handler's named steps and waits, whose outcomes a later attempt gets instead of repeating them.

`operations` has the five calls, and `journal` the state that they share during one attempt. Neither knows where a
journal is kept: the worker, the test clients and a context that is built by hand each supply an `entries.Store`.
"""
