"""Takes jobs from the cluster, runs them in child processes, and reports their outcomes."""
