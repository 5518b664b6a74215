# Airflow's first tutorial: every day, one task and then two in parallel.
# Run it now with: synod schedule trigger first-pipeline
schedules:
  first-pipeline:
    cron: '0 0 * * *'
    catchUp: none
    jobs:
      print-date:
        exec: date
      sleep:
        needs: [print-date]
        exec: sleep 0.2
        retries: 3
        retry: { backoff: fixed, initial: 5m }
      templated:
        needs: [print-date]
        # Prints the run's nominal date, and the date a week later.
        script: |
          seconds=$((SYNOD_NOMINAL_TIME_MS / 1000))
          date -u -d @$seconds +%F
          date -u -d @$((seconds + 7 * 86400)) +%F
