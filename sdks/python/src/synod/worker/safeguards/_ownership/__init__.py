"""Records which attempt has started which threads, pool calls, tasks and programs.

Comparing lists of threads before and after an attempt would not do. It misses a call on a pool's existing thread, and
can't tell apart the attempts that share a process.
"""
