queues:
  warehouse: { maxRunning: 10 }
  operations: { maxRunning: 4 }
  orders: { maxRunning: 4 }
  # These two queues compete for one worker. While both are busy, emails gets three quarters of it.
  media: { weight: 1 }
  emails:
    weight: 3
    # Shops take turns, so that a large shop's newsletter doesn't delay that of a small one.
    fair: true
    maxRunningPerKey: 4
