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
