queues:
  tenants:
    # Three times the workers of another busy queue, which a high priority can't increase.
    weight: 3
    maxPriority: 0
    # Customers take turns, and each gets at most ten starts a second.
    fair: true
    ratePerKey: 10/1s
    # Submissions are refused while this many jobs are unfinished.
    maxUnfinished: 1000
    # One at a time, so that the order is easy to see.
    maxRunning: 1
---
jobs:
  - &large { exec: 'echo large >> "$OUT/tenants"', queue: tenants, limitKey: large }
  - *large
  - *large
  - *large
  # The last job to be submitted runs second.
  - { exec: 'echo small >> "$OUT/tenants"', queue: tenants, limitKey: small }
