"""An attempt that the worker's stop signal has hit too is lost and runs again, instead of failing or succeeding.

A service manager may send its signal to every process of the worker, in any order. The worker's own processes survive
it, but a program that a handler runs doesn't. The handler may then fail before the supervisor has got its signal.
A handler that ignores the program's exit status returns normally instead, with half of its work done.
"""

NAME = "interruptions"
