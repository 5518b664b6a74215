# After one second the command gets SIGTERM, and after the grace period SIGKILL.
exec: 'trap "" TERM; echo x >> "$OUT/stubborn"; while :; do sleep 0.1; done'
timeout: 1s
killGrace: 500ms
labels: { example: stubborn }
---
# A timeout counts as a failure and is retried, unless `notRetriedErrors` lists it, as in the next job.
exec: 'echo x >> "$OUT/hangs"; sleep 600'
timeout: 500ms
killGrace: 100ms
retries: 1
retry: { initial: 100ms }
labels: { example: hangs }
---
exec: 'echo x >> "$OUT/hangs-once"; sleep 600'
timeout: 500ms
killGrace: 100ms
retries: 1
retry: { initial: 100ms, notRetriedErrors: [timedOut] }
labels: { example: hangs-once }
---
# A job that hasn't started by `expiresAt` never starts.
exec: 'echo must not run > "$OUT/too-late"'
expiresAt: 2026-01-01T00:00:00Z
labels: { example: too-late }
