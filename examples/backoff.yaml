# Three failing attempts. Fixed backoff waits 300 ms before each retry.
exec: 'date +%s%3N >> "$OUT/fixed"; exit 1'
retries: 2
retry: { backoff: fixed, initial: 300ms, jitterPercent: 0 }
labels: { example: fixed }
---
# Linear backoff waits 300 ms, then 600 ms.
exec: 'date +%s%3N >> "$OUT/linear"; exit 1'
retries: 2
retry: { backoff: linear, initial: 300ms, jitterPercent: 0 }
labels: { example: linear }
---
# Exponential backoff waits 400 ms, then 800 ms. Jitter takes up to half off each wait, so that jobs that failed together
# don't retry together.
exec: 'date +%s%3N >> "$OUT/jitter"; exit 1'
retries: 2
retry: { backoff: exponential, initial: 400ms, max: 1s, jitterPercent: 50 }
labels: { example: jitter }
