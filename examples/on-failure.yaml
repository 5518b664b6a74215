# An on-failure job can be an HTTP request, here to a webhook.
exec: 'exit 3'
onFailure:
  http: { url: 'http://your-server.example/failed', method: POST, body: 'the backup failed' }
labels: { example: tells-a-hook }
---
# A job that expires also triggers its on-failure job.
exec: 'echo must not run > "$OUT/never-started"'
workerLabels: { there-is: no-such-worker }
startWithin: 1s
onFailure:
  exec: 'echo "$SYNOD_FAILED_JOB_ID" > "$OUT/told-of-expiry"'
labels: { example: expires }
