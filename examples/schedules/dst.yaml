# Every night at 02:30 in Berlin. That time was skipped on 30 March 2025, and occurred twice on 26 October 2025.
# To see what a rule does, run: synod schedule backfill dst-once --from 2025-03-30 --through 2025-03-30
schedules:
  # Like Debian's cron: a skipped time fires right after the jump, and a repeated time fires only the first time.
  dst-cron: &dst
    cron: 30 2 * * *
    timeZone: Europe/Berlin
    job: { exec: 'echo $SYNOD_NOMINAL_TIME_MS >> "$OUT/$SYNOD_SCHEDULE_ID"' }
  dst-skip: { <<: *dst, dst: skip }
  dst-once: { <<: *dst, dst: once }
  dst-both: { <<: *dst, dst: both }
