# Policies for a firing while an earlier job is still running. These schedules fire once a year, so trigger them by hand:
# synod schedule trigger overlap-skip
schedules:
  # The new firing is skipped.
  overlap-skip: &long
    cron: '@yearly'
    overlap: skip
    job:
      script: |
        echo + >> "$OUT/$SYNOD_SCHEDULE_ID"
        while [ ! -e "$OUT/stop" ]; do sleep 0.1; done
        echo - >> "$OUT/$SYNOD_SCHEDULE_ID"
  # One job waits, and further firings are skipped.
  overlap-bufferOne: { <<: *long, overlap: bufferOne }
  # All jobs wait, and run one after another.
  overlap-bufferAll: { <<: *long, overlap: bufferAll }
  # All jobs run at the same time.
  overlap-allowAll: { <<: *long, overlap: allowAll }
  # The running job is cancelled and has time to clean up. Then the new job starts.
  overlap-cancelOther: &polite
    cron: '@yearly'
    overlap: cancelOther
    job:
      script: |
        trap 'echo good-bye >> "$OUT/$SYNOD_SCHEDULE_ID"; exit 1' TERM
        echo + >> "$OUT/$SYNOD_SCHEDULE_ID"
        while [ ! -e "$OUT/stop" ]; do sleep 0.1; done
        echo - >> "$OUT/$SYNOD_SCHEDULE_ID"
      killGrace: 10s
  # The running job is killed immediately.
  overlap-terminateOther: { <<: *polite, overlap: terminateOther }
