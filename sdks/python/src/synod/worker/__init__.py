"""The worker, which `python -m synod worker` starts. Nothing in this package is public API.

A worker is a tree of processes:

    supervisor              talks to the cluster, and imports no user code    supervisor.py, core/
      watchdog              one for each child; kills it at the lease's end   core/watchdog.py
        child               imports the user's modules and runs handlers      child.py, core/child/
          other processes   whatever the handlers start

With `--preload`, a fork server (core/fork_server.py) imports the modules, and forks each watchdog with its child.
With `--celery`, that server is Celery's main process, and the watchdogs are its threads (core/child/watched_forks.py).

A handler can block every thread of its process by holding the GIL, so the supervisor sends the heartbeats. The
supervisor can be suspended or killed, so a third process enforces the lease.

Begin with `Runner._run` in core/runner.py, which takes a job from its assignment to its report. The core knows the
safeguards only through core/safeguard.py. What differs between Linux and macOS is in core/system.
"""
