#!/bin/sh
# Stands in for the supplier: delivers the feeds of the given days to $OUT/inbox. The cable car's feed is dead.
set -eu

for date in "$@"; do
  folder="$OUT/inbox/$date"
  mkdir -p "$folder"
  # Each feed counts 100 rides for each day of the month, so a report shows which day's data it has used.
  rides=$(($(date -u -d "$date" +%-d) * 100))
  for feed in bus tram metro train ferry coach shuttle bike taxi; do
    echo "$feed,$rides" > "$folder/$feed.csv"
  done
  touch "$folder/READY"
done
