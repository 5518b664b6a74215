# Submitting this file again within an hour, from any client and to any coordinator, returns the original job ids.
# No job is created twice.
idempotencyKey: report-of-2026-11-25
idempotencyKeyLifetime: 1h
jobs:
  - { exec: 'echo x >> "$OUT/report"' }
  - { exec: 'echo x >> "$OUT/report"' }
