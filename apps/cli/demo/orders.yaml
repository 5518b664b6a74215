# A handler with durable steps: it charges a card, sleeps, waits for a person's approval and calls another job.
# Its code is in apps/cli/src/demo/orders.ts of Synod's repository.
schedules:
  fulfil-order:
    overlap: allowAll
    job:
      queue: orders
      handler: fulfil-order
      payload: { customer: Ada Lovelace, email: ada@example.org, totalEuros: 1840 }
