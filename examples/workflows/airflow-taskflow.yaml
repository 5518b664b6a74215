# Airflow's TaskFlow tutorial: extract, transform and load, passing results from step to step.
jobs:
  extract:
    script: |
      echo '{"north": 120.5, "south": 80.25, "west": 42}' > "$SYNOD_RESULT"
  transform:
    needs: { extract: ran }
    script: |
      tr , '\n' < "$SYNOD_RESULTS/extract" | awk -F: '{ sum += $2 } END { print sum }' > "$SYNOD_RESULT"
  load:
    needs: { transform: ran }
    exec: echo "orders are worth $(cat "$SYNOD_RESULTS/transform")"
