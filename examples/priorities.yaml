# The jobs run one at a time: by priority, then in order of submission.
queues:
  priorities: { maxRunning: 1, paused: true }
jobs:
  - { exec: 'echo second >> "$OUT/priorities"', queue: priorities }
  - { exec: 'echo third >> "$OUT/priorities"', queue: priorities, priority: -5 }
  - { exec: 'echo first >> "$OUT/priorities"', queue: priorities, priority: 10 }
