# The first job waits two seconds. The second has a start time in the past. The third matches no worker, so it expires.
exec: 'date +%s%3N > "$OUT/delayed"'
delay: 2s
labels: { example: delayed }
---
exec: 'echo ran > "$OUT/at"'
runAt: 2026-01-01T00:00:00Z
labels: { example: at }
---
exec: 'echo must not run > "$OUT/expired"'
workerLabels: { there-is: no-such-worker }
startWithin: 1s
labels: { example: expired }
