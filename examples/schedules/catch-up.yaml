# Policies for times that are more than ten seconds late because the cluster had no leader.
schedules:
  # All late times are missed.
  catch-up-none: &tick
    every: 1s
    catchUp: none
    overlap: allowAll
    job: { exec: 'echo $SYNOD_NOMINAL_TIME_MS >> "$OUT/$SYNOD_SCHEDULE_ID"' }
  # The most recent time fires, unless an on-time firing follows immediately.
  catch-up-latest: { <<: *tick, every: 6h, catchUp: latest }
  # All late times fire.
  catch-up-all: { <<: *tick, catchUp: all }
  # Times that are at most twelve seconds late fire.
  catch-up-window: { <<: *tick, catchUp: window, window: 12s }
