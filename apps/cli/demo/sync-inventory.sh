# Pretends to fetch stock levels from a supplier, who refuses during every seventh minute.
set -e

minute=$((SYNOD_NOMINAL_TIME_MS / 60000))
echo "Fetching stock levels from the supplier"
sleep "0.$((2 + minute % 5))"
if [ $((minute % 7)) -eq 0 ]; then
  echo "The supplier answered 429 Too Many Requests" >&2
  exit 1
fi
echo "{\"updated\": $((20 + minute * 13 % 70))}" | tee "$SYNOD_RESULT"
