- name: duplicates of a started job are dropped, or merged into one pending job
  actions:
    - { submit: { script: [{ signal: go }], uniqueKey: a }, as: first }
    - { until: $first, expect: { waitReason: signal } }
    - { submit: { script: [], uniqueKey: a, onDuplicate: drop }, expect: { jobId: $first, duplicate: true } }
    - { submit: { script: [{ note: old }], uniqueKey: a }, as: next, expect: { duplicate: false } }
    - { submit: { script: [{ note: new }], uniqueKey: a, onDuplicate: replace }, expect: { jobId: $next } }
    - { submit: { script: [{ note: ignored }], uniqueKey: a }, expect: { jobId: $next, duplicate: true } }
    - { submit: { script: [], uniqueKey: a, queue: $own-other }, expect: { duplicate: false } }
    - { get: $next, expect: { state: waiting, waitReason: uniqueKey } }
    - signal: $first.go
    - wait: $first
    - wait: $next
    - ran: [new]
    - { submit: { script: [], uniqueKey: a, onDuplicate: drop }, expect: { duplicate: false } }

- name: duplicates within a batch are merged
  actions:
    - submitMany:
        - { script: [{ note: old }], uniqueKey: a }
        - { script: [{ note: new }], uniqueKey: a, onDuplicate: replace }
      as: [job]
      expect: [{ duplicate: false }, { duplicate: true }]
    - wait: $job
    - ran: [new]

- name: a message needs a valid topic, and a job that can receive it
  actions:
    - { send: { script: [] }, refused: &invalid { code: invalidArgument } }
    - { send: { script: [], uniqueKey: a, mode: atMostOnce }, refused: *invalid }
    - { send: { script: [], uniqueKey: a, array: { size: 2 } }, refused: *invalid }
    - { send: { script: [], uniqueKey: a }, topic: '', refused: *invalid }
    - { list: {}, expect: [] }

- name: a message may be larger than the inline limit
  actions:
    - send: { script: [{ receive: next }], uniqueKey: a }
      data: { characters: 70000 }
      as: job
    - wait: $job
      expect: { state: succeeded, result: [[{ characters: 70000 }]] }

- name: a job that allows duplicates is found by its key, and neither holds that key nor waits for it
  actions:
    - submitMany: [&allowing { script: [{ signal: go }], uniqueKey: a, onDuplicate: allow }, *allowing]
      as: [first, second]
    - { submit: { script: [{ signal: go }], uniqueKey: a, uniqueForMs: 60000 }, as: holder }
    - { until: $holder, expect: { waitReason: signal } }
    - { submit: *allowing, as: third }
    - { until: $third, expect: { waitReason: signal } }
    - { list: { uniqueKey: a }, expect: [$third, $holder, $second, $first] }
    - cancel: $third
    - retry: $third
    - { invalid: { <<: *allowing, uniqueForMs: 1000 }, field: unique }
    - { invalid: { <<: *allowing, consumer: true }, field: consumer }
    - { send: *allowing, refused: *invalid }

- name: with the policy cancel, the newest job starts after the started job has cleaned up
  actions:
    - submit:
        uniqueKey: a
        cleanUpTimeoutMs: 600000
        script: [{ cancellable: [{ step: build }, { signal: go }], cleanUp: [{ signal: release }, { step: undo }] }]
      as: old
    - { until: $old, expect: { waitReason: signal } }
    - submit: &newest { script: [{ note: overtaken }], uniqueKey: a, onDuplicate: cancel }
      as: new
      expect: { duplicate: false }
    - { get: $old, expect: { cancelRequested: true, cancelReason: { contains: $new } } }
    - { until: $old, expect: { waitReason: signal, cleanUp: { state: running } } }
    - { submit: { <<: *newest, script: [{ note: newest }] }, expect: { jobId: $new, duplicate: true } }
    - { get: $new, expect: { state: waiting, waitReason: uniqueKey } }
    - signal: $old.release
    - { wait: $old, expect: { state: cancelled, cleanUp: { state: finished } } }
    - { wait: $new, expect: { state: succeeded } }
    - ran: [build, undo, newest]

- name: the policy cancel stops a running job, and the last job of a batch wins
  actions:
    - { submit: { script: [{ pause: working }], uniqueKey: a }, as: old }
    - untilRan: [working]
    - submitMany: [*newest, { <<: *newest, script: [{ note: newest }] }]
      as: [new]
      expect: [{ duplicate: false }, { duplicate: true }]
    - { wait: $old, expect: { state: cancelled } }
    - { wait: $new, expect: { state: succeeded } }
    - ran: [working, newest]

- name: a repeated idempotency key and a message cancel nothing
  actions:
    - submit: &waiting { <<: *newest, script: [{ signal: go }] }
      with: { idempotencyKey: $own-1 }
      as: job
    - { until: $job, expect: { waitReason: signal } }
    - { submit: *waiting, with: { idempotencyKey: $own-1 }, expect: { jobId: $job, replayed: true } }
    - { send: *waiting, expect: { jobId: $job, created: false } }
    - { get: $job, expect: { cancelRequested: false } }

- name: the policy cancel is refused for a reserved key and for the key of a consumer
  actions:
    - { invalid: { <<: *newest, uniqueForMs: 1000 }, field: unique_for }
    - { invalid: { <<: *newest, consumer: true }, field: consumer }
    - submitMany: [&order { script: [], uniqueKey: a, uniqueForMs: 3600000 }, *newest]
      refused: &taken { code: failedPrecondition, reason: UNIQUE_KEY_TAKEN }
    - { submit: *order, as: order }
    - wait: $order
    - { submit: *newest, refused: *taken }
    - { submit: { script: [{ signal: go }], uniqueKey: declared, consumer: true }, as: declared }
    - { submit: { <<: *newest, uniqueKey: declared }, refused: *taken }
    - { send: { script: [{ signal: go }], uniqueKey: unread }, as: unread }
    - { until: $unread, expect: { waitReason: signal } }
    - { submitMany: [{ <<: *newest, uniqueKey: free }, { <<: *newest, uniqueKey: unread }], refused: *taken }
    - { list: {}, expect: [$unread, $declared, $order] }
    - { get: $unread, expect: { cancelRequested: false } }
