# The job waits until you run `synod queue resume later`.
queues:
  later: { paused: true }
jobs:
  - { exec: 'echo ran > "$OUT/later"', queue: later }
