"""What an import does to `os.environ` stays. A process in which a job has changed it otherwise is replaced."""

NAME = "environment"
