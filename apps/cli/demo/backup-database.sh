# Pretends to back up a database. Synod shows the lines that start with "[progress" as a progress bar.
set -e

for table in $(seq 50); do
  echo "[progress $((table * 2))%] table $table of 50"
  sleep 5
done
echo '{"tables": 50, "megabytes": 1840}' > "$SYNOD_RESULT"
