- name: of the sources that are there, signals win, then calls in the listed order, then messages, and losers take nothing
  actions:
    - submit:
        script:
          - { start: a, job: { script: [{ note: a }] } }
          - { start: b, job: { script: [{ note: b }] } }
          - { select: a-done, calls: [a] }
          - { select: b-done, calls: [b] }
          - signal: go
          - { select: first, calls: [b, a], topics: [message], signals: [other, stop] }
          - { select: second, calls: [b, a], topics: [message] }
          - { select: third, signals: [stop] }
          - { select: without-topics, timeoutMs: 0 }
          - { select: fourth, topics: [message] }
          - { receive: rest, timeoutMs: 0 }
      as: job
    - { send: $job, data: tea }
    - { send: $job, data: milk }
    - { signal: $job.stop, with: { data: now }, expect: { outcome: kept } }
    - signal: $job.go
    - wait: $job
      expect:
        result:
          - null
          - null
          - { call: a, result: [a] }
          - { call: b, result: [b] }
          - null
          - { signal: stop, data: now }
          - { call: b }
          - { signal: stop, data: now }
          - timeout
          - { message: tea }
          - [milk]
    - ran: { a: 1, b: 1 }

- name: a message that comes before a signal wins, and cancelCall gives the real outcomes of the calls
  actions:
    - submit:
        script:
          - { start: quick, job: { script: [] } }
          - { start: slow, job: { script: [{ signal: never }] } }
          - { select: quick-done, calls: [quick] }
          - { select: race, calls: [slow], topics: [message], signals: [stop] }
          - { cancelCall: cancel-quick, of: quick }
          - { cancelCall: cancel-slow, of: slow }
          - signal: end
      as: job
    - until: $job
      expect: { waitReason: select, journal: { waitsFor: race } }
    - { send: $job, data: pause }
    - { signal: $job.stop, expect: { outcome: kept } }
    - signal: $job.end
    - wait: $job
      expect: { result: [null, null, { call: quick }, { message: pause }, succeeded, cancelled, null] }

- name: a timeout wins against a call that waits, which goes on and wins a later select
  actions:
    - submit:
        script:
          - { start: order, job: { script: [{ signal: paid }, { step: ship }] } }
          - { select: late, calls: [order], timeoutMs: 0 }
          - { select: done, calls: [order], timeoutMs: 86400000 }
      as: job
    - until: $job
      expect: { journal: { waitsFor: done } }
    - { list: { parent: $job }, as: [order] }
    - signal: $order.paid
    - wait: $job
      expect: { result: [null, timeout, { call: order, result: [null, ship] }] }

- name: the sleeps and timeouts of a race end in the order of their times, and a return cancels the calls that are left
  actions:
    - submit:
        script:
          - { start: slow, job: { script: [{ sleep: work, ms: 86400000 }] } }
          - { start: quick, job: { script: [{ sleep: work, ms: 10 }, { sleep: more, ms: 10 }] } }
          - { select: first, calls: [slow, quick], timeoutMs: 3600000 }
          - { select: second, calls: [slow], timeoutMs: 10 }
      as: job
    - wait: $job
      expect: { result: [null, null, { call: quick }, timeout] }
    - { list: { parent: $job }, as: [slow] }
    - { wait: $slow, expect: { state: cancelled } }

- name: a call that hangs loses when the timeout has really passed
  except: { python: its test client runs one handler at a time }
  actions:
    - submit:
        script:
          - { start: work, job: { script: [{ pause: hanging }] } }
          - { select: race, calls: [work], timeoutMs: 10 }
          - { cancelCall: give-up, of: work }
      as: job
    - wait: $job
      expect: { result: [null, timeout, cancelled] }

- name: a job fails if it returns with a call that no select has named, or restarts with an open call
  actions:
    - submitMany:
        - script: [&start { start: work, job: { script: [{ signal: never }] } }]
        - script: [*start, { select: look, calls: [work], timeoutMs: 0 }, { restart: [] }]
      as: [returning, restarting]
    - wait: $returning
      expect: &misused { state: failed, attempts: [{ errorType: DurableStepError, message: { contains: work } }] }
    - wait: $restarting
      expect: *misused

- name: a retry resumes a failed winner and an open call, but not a cancelled call or a failure that the handler has caught
  actions:
    - submit:
        script:
          - { start: caught, job: { script: [{ note: caught }, { fail: declined }] } }
          - try: [{ select: caught-done, calls: [caught] }]
          - { start: dropped, job: { script: [{ signal: never }] } }
          - { cancelCall: drop, of: dropped }
          - { start: open, job: { script: [{ signal: never }] } }
          - { start: flaky, job: { script: [{ note: flaky, tries: [{ fail: down }] }] } }
          - { select: race, calls: [open, flaky] }
          - { select: still-open, calls: [open], timeoutMs: 0 }
      as: job
    - wait: $job
      expect: { state: failed }
    - list: { parent: $job }
      as: [caught, dropped, open, flaky]
    - wait: $open
      expect: { state: cancelled }
    - retry: $job
      expect: { journal: { kept: [caught, caught-done, dropped, drop], removed: [open, flaky, race] } }
    - wait: $job
      expect: { result: [null, { error: CallFailed }, null, cancelled, null, null, { call: flaky }, timeout] }
    - { get: $dropped, expect: { state: cancelled } }
    - ran: { caught: 1, flaky: 2 }

- name: a retry from a select keeps its signal and the end of a call that the return has cancelled, and gives its message back
  actions:
    - submit:
        script:
          - { start: work, job: { script: [{ signal: never }] } }
          - { select: race, calls: [work], signals: [stop] }
          - { select: next, topics: [message] }
          - { deployed: v2, do: [{ try: [{ select: outcome, calls: [work], timeoutMs: 0 }] }] }
      as: job
    - until: $job
      expect: { journal: { waitsFor: race } }
    - { signal: $job.stop, expect: { outcome: delivered } }
    - { send: $job, data: tea }
    - wait: $job
    - { list: { parent: $job }, as: [work] }
    - { wait: $work, expect: { state: cancelled } }
    - resume: v2
    - retry: $job
      with: { fromEntry: race }
      expect: { journal: { kept: [work], retriedCalledJobs: 0, returnedMessages: 1 } }
    - wait: $job
      expect: { result: [null, { signal: stop }, { message: tea }, [{ error: CallFailed }]] }

- name: a rejected signal fails a select, a retry lets it be corrected, and it doesn't count for the next round
  actions:
    - submit:
        script:
          - { select: decision, signals: [approve] }
          - restart: [{ select: decision, signals: [approve], timeoutMs: 0 }]
      as: job
    - { signal: $job.approve, with: { reject: true } }
    - wait: $job
      expect: { state: failed }
    - retry: $job
    - signal: $job.approve
    - wait: $job
      expect: { result: [timeout] }

- name: a clean-up gets its started call, the cancellation from its open select, and then the call's real outcome
  actions:
    - submit:
        cleanUpTimeoutMs: 600000
        script:
          - { start: hotel, job: { script: [] } }
          - { start: flight, job: { script: [{ signal: never }] } }
          - { select: booked, calls: [hotel] }
          - cancellable: [{ select: race, calls: [flight] }]
            cleanUp: [{ cancelCall: hotel-end, of: hotel }, { cancelCall: flight-end, of: flight }, { step: undo }]
            swallow: true
      as: trip
    - until: $trip
      expect: { journal: { waitsFor: race } }
    - cancel: $trip
    - wait: $trip
      expect: { state: cancelled, cleanUp: { state: finished } }
    - ran: [undo]

- name: a select with topics counts as a receive, so a consumer passes its unread message on
  actions:
    - send: &consumer
        uniqueKey: cart
        script: [{ select: next, topics: [message] }, { signal: close }]
      data: tea
      as: cart
    - { send: *consumer, data: milk }
    - signal: $cart.close
    - wait: $cart
      expect: { result: [{ message: tea }, null], journal: { passedOnCount: 1 } }

- name: a failed job can't be retried while a job that it has started is still cleaning up
  actions:
    - submit:
        script:
          - start: work
            job:
              cleanUpTimeoutMs: 600000
              script: [{ cancellable: [{ signal: never }], cleanUp: [{ signal: release }] }]
          - signal: go
          - fail: bug
      as: job
    - until: $job
      expect: { journal: { waitsFor: go } }
    - { list: { parent: $job }, as: [work] }
    - until: $work
      expect: { journal: { waitsFor: never } }
    - signal: $job.go
    - wait: $job
    - retry: $job
      refused: { code: failedPrecondition, message: { contains: being cancelled } }
