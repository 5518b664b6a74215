# Try `synod job cancel ID` on each job. The first has time to clean up. The second ignores SIGTERM and is killed after its
# grace period. The third hasn't started yet.
exec: 'trap "echo in order > \"$OUT/orderly\"; exit 0" TERM; echo up > "$OUT/orderly-up"; while :; do sleep 0.05; done'
killGrace: 10s
labels: { example: orderly }
---
exec: 'trap "" TERM; echo up > "$OUT/ignores-up"; while :; do sleep 0.05; done'
killGrace: 500ms
labels: { example: ignores }
---
exec: 'echo must not run > "$OUT/not-yet"'
delay: 1h
labels: { example: not-yet }
