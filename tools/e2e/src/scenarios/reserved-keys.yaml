- name: every submission is a duplicate of an order, while it runs and after its end
  actions:
    - submit: &order { uniqueKey: order, uniqueForMs: &hour 3600000, script: [{ step: charge }, { signal: go }] }
      as: order
    - { until: $order, expect: { waitReason: signal } }
    - &duplicates
      submitMany:
        - *order
        - &plain { uniqueKey: order, script: [{ note: plain }] }
        - { <<: *plain, onDuplicate: drop }
        - { <<: *plain, onDuplicate: replace }
        - { <<: *plain, consumer: true }
      expect: [&duplicate { jobId: $order, duplicate: true }, *duplicate, *duplicate, *duplicate, *duplicate]
    - signal: $order.go
    - { wait: $order, expect: { state: succeeded } }
    - *duplicates
    - { list: {}, expect: [$order] }
    - ran: [charge]
    - { submit: { <<: *order, queue: $own-other }, expect: { duplicate: false } }

- name: an order that has failed keeps its key, and can be retried
  actions:
    - submit: &declined { <<: *order, script: [{ step: charge, tries: [{ fail: declined }] }] }
      as: order
    - { wait: $order, expect: { state: failed } }
    - *duplicates
    - retry: $order
    - { wait: $order, expect: { state: succeeded } }
    - *duplicates
    - ran: [charge, charge]

- name: an order that has expired keeps its key, and is not replaced although it never started
  actions:
    - { submit: { <<: *order, delayMs: 60000, expiresAtMs: { inMs: 100 } }, as: order }
    - { wait: $order, expect: { state: expired } }
    - *duplicates
    - { get: $order, expect: { state: expired, spec: { delayMs: 60000 } } }

- name: a cancelled order keeps its key until it is deleted
  actions:
    - { submit: *order, as: order }
    - { until: $order, expect: { waitReason: signal } }
    - cancel: $order
    - { wait: $order, expect: { state: cancelled } }
    - *duplicates
    - delete: $order
    - { submit: *order, expect: { duplicate: false } }

- name: a workflow reserves its key like any other job
  actions:
    - submit:
        &workflow {
          queue: $own,
          uniqueKey: order,
          uniqueForMs: *hour,
          workflow: { steps: [{ name: a, job: { script: [] } }] },
        }
      as: order
    - { wait: $order, expect: { state: succeeded } }
    - { submit: *workflow, expect: *duplicate }

- name: the tasks of an array run although the array has reserved its key
  actions:
    - { submit: { <<: *plain, uniqueForMs: *hour, array: { size: 2 } }, as: order }
    - { wait: $order, expect: { state: succeeded } }
    - *duplicates
    - ran: [plain, plain]

- name: a key is free when its time has passed, and the earlier order can't be retried onto the next one
  actions:
    - { submit: { <<: *declined, uniqueForMs: &brief 1 }, as: first }
    - wait: $first
    - elapse: *brief
    - { submit: *declined, as: order, expect: { duplicate: false } }
    - wait: $order
    - { retry: $first, refused: &taken { code: failedPrecondition, reason: UNIQUE_KEY_TAKEN } }
    - delete: $first
    - *duplicates

- name: a retry reserves the key again after its time has passed
  actions:
    - submit: { <<: *order, uniqueForMs: *brief, script: [{ step: charge, tries: [{ fail: down }] }, { signal: go }] }
      as: order
    - wait: $order
    - elapse: *brief
    - retry: $order
    - { until: $order, expect: { waitReason: signal } }
    - *duplicates

- name: an order that is replaced before its start keeps its reservation
  actions:
    - submitMany: [*order, { <<: *plain, onDuplicate: replace }]
      as: [order]
    - { wait: $order, expect: { spec: { uniqueForMs: *hour } } }
    - *duplicates
    - ran: [plain]

- name: a replacement changes how long a key is reserved, and a mere duplicate doesn't
  actions:
    - submitMany: [*order, { <<: *plain, onDuplicate: replace, uniqueForMs: *brief }, *order]
      as: [order]
    - wait: $order
    - elapse: *brief
    - { submit: *plain, expect: { duplicate: false } }

- name: a started job without a reservation gets that of its duplicate
  actions:
    - { submit: &waiting { uniqueKey: order, script: [{ signal: go }] }, as: order }
    - { until: $order, expect: { waitReason: signal } }
    - { submit: { <<: *order, onDuplicate: replace }, expect: *duplicate }
    - signal: $order.go
    - wait: $order
    - *duplicates
    - ran: []

- name: a job without a reservation gets that of a message
  actions:
    - { submit: { uniqueKey: order, script: [{ receive: paid }] }, as: order }
    - { send: *order, data: 1, expect: { jobId: $order, created: false } }
    - wait: $order
    - *duplicates

- name: a second message for an order stays unread, and a late one is refused
  actions:
    - &payment
      send: &paid { <<: *order, script: [{ receive: paid }, { step: ship }, { pause: closing }] }
      data: 1
      with: { idempotencyKey: $own-1 }
      as: order
    - { send: *paid, expect: { jobId: $order, created: false } }
    - resume: closing
    - { wait: $order, expect: { state: succeeded, journal: { unreadCount: 1, passedOnTo: null } } }
    - { send: *paid, refused: &undeliverable { code: failedPrecondition, reason: MESSAGE_UNDELIVERABLE } }
    - { send: *plain, refused: *undeliverable }
    - { <<: *payment, expect: { jobId: $order, replayed: true } }
    - { list: {}, expect: [$order] }

- name: an order that is being cancelled still gets the messages and submissions for its key
  actions:
    - submit:
        {
          <<: *order,
          cleanUpTimeoutMs: *hour,
          script: [{ cancellable: [{ signal: go }], cleanUp: [{ pause: undoing }] }],
        }
      as: order
    - { until: $order, expect: { waitReason: signal } }
    - cancel: $order
    - untilRan: [undoing]
    - { send: *plain, expect: { jobId: $order, created: false } }
    - *duplicates
    - resume: undoing
    - { wait: $order, expect: { state: cancelled } }

- name: a failed consumer can't share a key that an order has reserved
  actions:
    - { send: { uniqueKey: order, consumer: true, script: [{ fail: down }] }, as: consumer }
    - wait: $consumer
    - submit: *order
    - { retry: $consumer, refused: *taken }

- name: a failed order with messages can't share its key with a later job
  actions:
    - { send: { <<: *declined, uniqueForMs: *brief }, as: order }
    - wait: $order
    - elapse: *brief
    - { submit: *waiting, expect: { duplicate: false } }
    - { retry: $order, refused: *taken }

- name: resubmitting an order is refused, and points to a retry
  except: { typescript: has no resubmit, python: has no resubmit }
  actions:
    - { submit: *declined, as: order }
    - wait: $order
    - { resubmit: $order, refused: { <<: *taken, message: { contains: retry } } }

- name: a job with a unique key is an order or a consumer, and a consumer must be able to receive
  actions:
    - { field: unique_for, invalid: { script: [], uniqueForMs: *hour } }
    - { field: consumer, invalid: { script: [], consumer: true } }
    - { submit: { <<: *order, consumer: true }, refused: { code: invalidArgument } }
    - { field: consumer, invalid: { <<: *plain, consumer: true, mode: atMostOnce } }
    - { field: consumer, invalid: { <<: *plain, consumer: true, array: { size: 2 } } }
    - { field: consumer, invalid: { exec: { command: 'true' }, uniqueKey: a, consumer: true } }
