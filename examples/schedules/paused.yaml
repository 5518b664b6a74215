# The schedule is created paused. Times that pass before `synod schedule resume nightly` are not caught up.
schedules:
  nightly:
    every: 1s
    paused: true
    overlap: allowAll
    job: { exec: 'echo $SYNOD_NOMINAL_TIME_MS >> "$OUT/nightly"' }
