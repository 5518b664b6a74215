- name: an order whose message comes twice by id is charged once, and shows the second message
  actions:
    - submit:
        { uniqueKey: order, script: [{ step: charge }, { receive: paid }, { step: ship, tries: [{ pause: packing }] }] }
      as: order
    - { send: $order, topic: paid, data: 1 }
    - { send: $order, topic: paid, data: 1 }
    - resume: packing
    - wait: $order
      expect: { result: [charge, [1], ship], journal: { unreadCount: 1, passedOnTo: null } }
    - ran: { charge: 1, ship: 1 }
    - { list: { needsAttention: true }, expect: [] }

- name: an order with uniqueForMs needs no attention for its unread message
  actions:
    - { send: { uniqueKey: order, uniqueForMs: 600000, script: [{ step: ship }] }, topic: paid, data: 1, as: order }
    - { wait: $order, expect: { state: succeeded, journal: { unreadCount: 1 } } }
    - { list: { needsAttention: true }, expect: [] }

- name: a job that succeeds with an unread message for its key needs attention until it is deleted
  actions:
    - { send: { uniqueKey: account, script: [{ pause: closing }] }, topic: deposit, data: 1, as: account }
    - { list: { needsAttention: true }, expect: [] }
    - resume: closing
    - wait: $account
    - { list: { needsAttention: true }, expect: [$account] }
    - { count: { needsAttention: true }, expect: { total: 1 } }
    - { deleteMany: { needsAttention: true }, expect: { jobIds: [$account] } }
    - { list: { needsAttention: true }, expect: [] }

- name: a last receive that found nothing takes a message that comes before the return
  actions:
    - submit: { uniqueKey: account, script: [{ step: open }, { receive: next, timeoutMs: 0 }, { pause: closing }] }
      as: account
    - untilRan: { closing: 1 }
    - { send: $account, topic: event, data: 1 }
    - resume: closing
    - wait: $account
      expect: { result: [open, [1], null], attempts: [{ state: snoozed }, { state: succeeded }] }
    - ran: { open: 1 }

- name: unread messages for a key go on in order to new jobs with the submitted payload
  actions:
    - send: &desk
        uniqueKey: desk
        script: [{ receive: next, each: handle }, { restart: [{ pause: closing }] }]
      topic: event
      data: 1
      as: first
    - { send: *desk, topic: event, data: 2 }
    - { send: $first, topic: event, data: 9 }
    - { send: *desk, topic: event, data: 3 }
    - resume: closing
    - wait: $first
      expect: { state: succeeded, journal: { unreadCount: 1, passedOnCount: 2 } }
    - { list: { needsAttention: true }, expect: [] }
    - untilRan: [handle 1, closing, handle 2, closing, handle 3, closing]

- name: unread messages for a key go to its pending job
  actions:
    - send: &cart { uniqueKey: cart, script: [{ receive: next }, { pause: closing }] }
      topic: event
      data: 1
      as: first
    - untilRan: [closing]
    - submit: { uniqueKey: cart, script: [{ receive: all, max: 5 }] }
      as: pending
    - { send: *cart, topic: event, data: 2 }
    - { send: $pending, topic: event, data: 3 }
    - resume: closing
    - wait: $first
      expect: { journal: { passedOnTo: $pending } }
    - wait: $pending
      expect: { result: [[2, 3]] }

- name: messages that the first receive would not take stay on the job
  actions:
    - send: &request
        uniqueKey: request
        script: [{ receive: request, topics: [request] }, { receive: confirm, topics: [confirm] }, { pause: closing }]
      topic: request
      data: 1
      as: request
    - { send: *request, topic: confirm, data: 2 }
    - { send: *request, topic: confirm, data: 2 }
    - resume: closing
    - wait: $request
      expect: { state: succeeded, journal: { unreadCount: 1, passedOnTo: null } }

- name: a job that has received nothing passes nothing on
  actions:
    - submit:
        &unpaid { uniqueKey: order, script: [{ receive: paid, timeoutMs: 0 }, { step: release }, { pause: closing }] }
      as: order
    - untilRan: [release, closing]
    - { send: *unpaid, topic: paid }
    - resume: closing
    - wait: $order
      expect: { state: succeeded, journal: { unreadCount: 1, passedOnTo: null } }

- name: a retried consumer runs while its successor is idle, which then waits for its turn
  actions:
    - send:
        {
          uniqueKey: account,
          script: [{ note: connect, tries: [{ fail: down }] }, { signal: go }, { receive: next, each: book }],
        }
      topic: event
      data: 1
      as: failed
    - wait: $failed
    - send: &account { uniqueKey: account, script: [{ receive: next, each: book }, { restart: same }] }
      topic: event
      data: 2
      as: successor
    - until: $successor
      expect: { waitReason: message }
    - retry: $failed
    - { send: *account, topic: event, data: 3, expect: { jobId: $successor } }
    - until: $failed
      expect: { waitReason: signal }
    - get: $successor
      expect: { waitReason: uniqueKey }
    - signal: $failed.go
    - untilRan: [connect, book 2, connect, connect, book 1, book 3]

- name: a retried consumer waits for the round of a busy successor, and gives the key back when it is idle
  actions:
    - send:
        {
          uniqueKey: account,
          script: [{ step: connect, tries: [{ fail: down }] }, { receive: next, each: book }, { receive: more }],
        }
      topic: event
      data: 1
      as: failed
    - wait: $failed
    - send: &busy { uniqueKey: account, script: [{ receive: next, each: book }, { signal: go }, { restart: same }] }
      topic: event
      data: 2
      as: successor
    - { send: *busy, topic: event, data: 3 }
    - until: $successor
      expect: { waitReason: signal }
    - retry: $failed
    - get: $failed
      expect: { waitReason: uniqueKey }
    - signal: $successor.go
    - untilRan: [connect, book 2, connect, book 1, book 3]

- name: the retry of a job without messages is refused while its key is taken
  actions:
    - submit: { uniqueKey: index, script: [{ fail: down }] }
      as: failed
    - wait: $failed
    - submit: { uniqueKey: index, script: [{ signal: go }] }
    - retry: $failed
      refused: { reason: UNIQUE_KEY_TAKEN }

- name: a consumer that has received only in an earlier round can be retried beside its successor
  actions:
    - send: { uniqueKey: digest, script: [{ receive: next }, { restart: [{ step: flush, tries: [{ fail: down }] }] }] }
      topic: event
      as: failed
    - wait: $failed
      expect: { state: failed }
    - submit: { uniqueKey: digest, script: [{ receive: next }] }
      as: successor
    - until: $successor
      expect: { waitReason: message }
    - retry: $failed
    - until: $failed
      expect: { state: succeeded }
    - ran: { flush: 2 }

- name: a declared consumer that has found nothing passes on a message that comes during its last step
  actions:
    - submit: &ledger
        uniqueKey: ledger
        consumer: true
        script: [{ receive: next, timeoutMs: 0, each: book }, { step: close, tries: [{ pause: closing }] }]
      as: first
    - untilRan: [close, closing]
    - { send: *ledger, topic: deposit, data: 1 }
    - resume: closing
    - { wait: $first, expect: { state: succeeded, journal: { unreadCount: 0, passedOnCount: 1 } } }
    - untilRan: [close, closing, book 1, close]

- name: a declared consumer passes on every topic, until a job has received nothing and has no new message
  actions:
    - send: &deposits
        uniqueKey: ledger
        consumer: true
        script: [{ receive: next, topics: [deposit], timeoutMs: 0, each: book }, { step: close }, { pause: closing }]
      topic: deposit
      data: 1
    - { send: *deposits, topic: unknown, data: 2 }
    - { send: *deposits, topic: deposit, data: 3 }
    - resume: closing
    - untilRan: { book 1: 1, book 3: 1, close: 3 }
    - { list: {}, as: [third, second, first] }
    - { wait: $third, expect: { state: succeeded, journal: { unreadCount: 1, passedOnTo: null } } }
    - { list: {}, expect: [$third, $second, $first] }

- name: a new message makes a declared consumer pass the older ones on again, but not those that were sent by id
  actions:
    - { send: &deaf { uniqueKey: ledger, consumer: true, script: [{ signal: go }] }, data: 1, as: first }
    - signal: $first.go
    - wait: $first
    - { send: *deaf, data: 2, as: second, expect: { created: false } }
    - { send: $second, data: 3 }
    - signal: $second.go
    - { wait: $second, expect: { journal: { unreadCount: 1, passedOnCount: 2 } } }
