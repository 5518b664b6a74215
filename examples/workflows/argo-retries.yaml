# Argo's retries: a step is retried with backoff, and the next step waits for its last attempt.
jobs:
  flaky:
    exec: test "$SYNOD_ATTEMPT" -ge 3
    retries: 9
    retry: { backoff: exponential, initial: 50ms, max: 1m }
  next: { needs: [flaky], exec: echo through }
