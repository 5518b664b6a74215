# Fails twice, then succeeds. The backoff starts at 200 ms and doubles.
exec: 'echo x >> "$OUT/tries"; test "$(wc -l < "$OUT/tries")" -ge 3'
retries: 4
retry: { backoff: exponential, initial: 200ms, max: 10s, jitterPercent: 0 }
labels: { example: retried }
---
# Exit status 64 is not retried. The on-failure job receives the failed job's id.
exec: 'echo x >> "$OUT/hopeless"; exit 64'
retries: 4
retry: { initial: 200ms, notRetriedExitCodes: [64] }
onFailure:
  exec: 'echo "$SYNOD_FAILED_JOB_ID" > "$OUT/failed-job"'
  labels: { example: follower }
labels: { example: hopeless }
