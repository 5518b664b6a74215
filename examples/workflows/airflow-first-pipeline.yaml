# Airflow's first tutorial: every day, one task and then two in parallel.
# Run it now with: synod schedule trigger first-pipeline
schedules:
  first-pipeline:
    cron: '0 0 * * *'
    jobs:
      print-date:
        exec: date
      sleep:
        needs: { print-date: ran }
        exec: sleep 0.2
        retries: 3
        retry: { backoff: fixed, initial: 5m }
      templated:
        needs: { print-date: ran }
        # Prints the run's date, and the date a week later. That date is {{ ds }} of Airflow 3.
        # Airflow 2's {{ ds }} is the day before: date -u -d "$SYNOD_DATE -1 day" +%F
        script: |
          echo "$SYNOD_DATE"
          date -u -d "$SYNOD_DATE +7 days" +%F
