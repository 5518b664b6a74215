# Argo's retries: a step is tried again with a back-off, and the next one waits for its last try.
jobs:
  flaky:
    exec: test "$SYNOD_ATTEMPT" -ge 3
    retry: { maxAttempts: 10, backoff: exponential, initial: 50ms, max: 1m }
  next: { needs: [flaky], exec: echo through }
