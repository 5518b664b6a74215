schedules:
  # Every second, 300 ms past the second.
  interval:
    every: 1s
    offset: 300ms
    overlap: allowAll
    job: { exec: 'echo $SYNOD_NOMINAL_TIME_MS >> "$OUT/interval"' }
  # Every second, delayed by up to 700 ms. Jitter keeps many schedules from firing at the same moment.
  jitter:
    every: 1s
    jitter: 700ms
    overlap: allowAll
    job: { exec: 'echo $SYNOD_NOMINAL_TIME_MS >> "$OUT/jitter"' }
  # Fires only during 2099.
  bounded:
    every: 1s
    from: 2099-01-01T00:00:00Z
    until: 2099-12-31T23:59:59Z
    job: { exec: 'echo must not run >> "$OUT/bounded"' }
