schedules:
  # A command that fails on every seventh run, even after its retry.
  sync-inventory:
    every: 1m
    job:
      queue: operations
      retries: 1
      retry: { initial: 1s }
      files: [sync-inventory.sh]
      exec: [sh, sync-inventory.sh]

  # A long command that reports its progress.
  backup-database:
    every: 5m
    job:
      queue: operations
      timeout: 10m
      files: [backup-database.sh]
      exec: [sh, backup-database.sh]
