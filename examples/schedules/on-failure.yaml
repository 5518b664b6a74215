# The job is retried once. If the retry fails too, the on-failure job runs.
schedules:
  failing:
    cron: '@yearly'
    job:
      exec: 'echo x >> "$OUT/failing"; exit 3'
      retries: 1
      retry: { initial: 100ms }
      onFailure: { exec: 'echo $SYNOD_FAILED_JOB_ID > "$OUT/told"' }
