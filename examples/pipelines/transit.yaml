# Three daily pipelines that wait for their data and for each other. README.md shows how to try them.
# They are paused, so that only your backfills run. `synod schedule resume` lets one run every night.
schedules:
  feeds:
    cron: 0 2 * * *
    paused: true
    # A day whose data is late must not make the next day be skipped.
    overlap: bufferAll
    jobs:
      arrived:
        exec: test -f "$OUT/inbox/$SYNOD_DATE/READY"
        poll: { every: 2s, timeout: 12h }
      load:
        needs: [arrived]
        forEach: [bus, tram, metro, train, ferry, coach, shuttle, bike, taxi, cable-car]
        # The day goes on without a dead feed or two. A third one fails it.
        allowFailure: true
        array: { maxFailed: 3 }
        script: |
          mkdir -p "$OUT/loaded/$SYNOD_DATE"
          cp "$OUT/inbox/$SYNOD_DATE/$SYNOD_ITEM.csv" "$OUT/loaded/$SYNOD_DATE/"
      merge:
        needs: [load]
        script: cat "$OUT/loaded/$SYNOD_DATE"/*.csv > "$OUT/rides-$SYNOD_DATE.csv"

  totals:
    cron: 0 3 * * *
    paused: true
    overlap: bufferAll
    jobs:
      feeds:
        wait: { schedule: feeds, timeout: 1d }
      add-up:
        needs: [feeds]
        script: |
          awk -F, '{ sum += $2 } END { print sum }' "$OUT/rides-$SYNOD_DATE.csv" > "$OUT/total-$SYNOD_DATE"

  report:
    cron: 0 4 * * *
    paused: true
    overlap: bufferAll
    jobs:
      feeds:
        wait: { schedule: feeds, timeout: 1d }
      totals:
        wait: { schedule: totals, timeout: 1d }
      yesterday:
        wait: { schedule: report, daysBefore: 1, timeout: 1d }
      write:
        needs: [feeds, totals, yesterday]
        script: |
          cd "$OUT"
          feeds=$(wc -l < "rides-$SYNOD_DATE.csv")
          today=$(cat "total-$SYNOD_DATE")
          # The very first run has no yesterday, and the result of its wait says so.
          if grep -q '"outcome":"first"' "$SYNOD_RESULTS/yesterday"; then
            before=0
          else
            before=$(cat "so-far-$(date -u -d "$SYNOD_DATE -1 day" +%F)")
          fi
          echo $((before + today)) > "so-far-$SYNOD_DATE"
          echo "$SYNOD_DATE: $today rides in $feeds feeds, $((before + today)) so far" | tee "report-$SYNOD_DATE.txt"
