# Jobs without a placement policy use their queue's. Here, all jobs with the same key go to the same worker.
queues:
  caches: { placement: consistentHash }
jobs:
  - &picture { exec: 'echo "$SYNOD_WORKER_ID" >> "$OUT/picture-1"', queue: caches, placementKey: picture-1 }
  - *picture
  - *picture
  - *picture
  - *picture
  - *picture
