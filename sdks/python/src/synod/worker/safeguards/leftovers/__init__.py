"""An attempt that has not succeeded is reported only when its tasks, threads, pool calls and programs are gone.

Daemon threads, multiprocessing's helpers and the idle workers of a `concurrent.futures` pool are no leftovers.
"""
