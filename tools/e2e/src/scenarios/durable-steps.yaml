- name: a job that waits for a signal doesn't repeat its steps
  actions:
    - submit: { script: [{ step: reserve }, { signal: approve }, { sleep: rest, ms: 10 }] }
      as: order
    - until: $order
      expect: { state: waiting, waitReason: signal }
    - signal: $order.approve
      with: { data: ok }
    - wait: $order
      expect: { state: succeeded, result: [reserve, ok, null] }
    - ran: [reserve]

- name: a step fails when its tries have ended with an error and a timeout
  actions:
    - submit:
        script:
          - try:
              - step: charge
                retry: { maxAttempts: 2, initialMs: 10 }
                timeoutMs: 200
                tries: [{ fail: declined }, { pause: hanging }]
      as: order
    - wait: $order
      expect: { result: [{ error: StepFailed, errorName: timedOut, tries: 2 }] }
    - ran: { charge: 2 }

- name: a retried job goes on at the step that failed
  actions:
    - submit: { script: [{ step: reserve }, { step: charge, tries: [{ fail: declined }] }] }
      as: order
    - wait: $order
      expect: { state: failed, attempts: [{ errorType: { contains: ScriptError } }] }
    - retry: $order
    - wait: $order
      expect: { state: succeeded }
    - ran: [reserve, charge, charge]

- name: a running consumer gets the messages for its key and its id in order
  actions:
    - send: &consumer
        uniqueKey: cart
        script:
          - { step: open, tries: [{ pause: opening }] }
          - { repeat: 10, do: [{ receive: 'next-{i}', timeoutMs: 0, each: add }] }
      data: tea
      as: cart
    - untilRan: [open, opening]
    - { send: $cart, data: milk }
    - { send: *consumer, data: sugar, expect: { jobId: $cart } }
    - resume: opening
    - wait: $cart
      expect: { state: succeeded }
    - ran: [open, opening, add tea, add milk, add sugar]

- name: a restarted job runs its new payload, and gets the results of the jobs that it calls
  actions:
    - submit:
        script:
          - step: first
          - restart:
              - { call: one, job: { script: [{ value: 1 }] } }
              - { callAll: more, jobs: [{ script: [{ value: 2 }] }, { script: [{ value: 3 }] }] }
      as: job
    - wait: $job
      expect: { result: [[1], [[2], [3]]] }

- name: a job that is cancelled during a step cleans up
  actions:
    - submit:
        cleanUpTimeoutMs: 600000
        script:
          - cancellable: [{ step: book, tries: [{ pause: booking }] }]
            cleanUp: [{ step: undo }]
      as: trip
    - untilRan: [book, booking]
    - retry: $trip
      refused: { code: failedPrecondition, reason: JOB_STATE_UNFIT }
    - cancel: $trip
    - wait: $trip
      expect: { state: cancelled }
    - ran: [book, booking, undo]
