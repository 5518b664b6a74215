- name: a job cleans up after its final timeout, and fails although its handler returns
  except: { python: its test client applies no job timeouts }
  actions:
    - submit:
        cleanUpTimeoutMs: 600000
        startToCloseTimeoutMs: 200
        script:
          - cancellable: [{ step: book, tries: [{ pause: booking }] }]
            cleanUp: [{ step: undo }]
            swallow: true
      as: trip
    - wait: $trip
      expect: { state: failed, cancelRequested: false, cleanUp: { state: finished, failure: { type: timedOut } } }
    - ran: { undo: 1 }

- name: a job that has misused a step cleans up, fails despite a cancellation, and can't resume undone work
  actions:
    - submit:
        cleanUpTimeoutMs: 600000
        onFailure: { script: [{ note: alarm }] }
        script:
          - cancellable: [{ step: flight }, { step: hotel, tries: [{ step: nested }] }]
            cleanUp: [{ signal: release }, { step: undo, tries: [{ fail: unavailable }] }]
      as: trip
    - until: $trip
      expect: { waitReason: signal, cleanUp: { state: running } }
    - { list: { needsAttention: true }, expect: [] }
    - cancel: $trip
    - signal: $trip.release
    - wait: $trip
      expect: { state: failed, cleanUp: { state: failed, failure: { type: DurableStepError } } }
    - untilRan: { alarm: 1 }
    - { list: { needsAttention: true }, expect: [$trip] }
    - retry: $trip
      with: { fromEntry: hotel }
      refused: { code: failedPrecondition }
    - retry: $trip
      expect: { journal: { resumesCleanUp: true } }
    - wait: $trip
      expect: { state: failed, cleanUp: { state: finished } }
    - { list: { needsAttention: true }, expect: [] }
    - retry: $trip
      refused: { code: failedPrecondition }
    - retry: $trip
      with: { fresh: true }
    - wait: $trip
      expect: { state: succeeded }
    - ran: { flight: 2, hotel: 2, undo: 2 }

- name: a caller cleans up after its called job has cleaned up
  actions:
    - submit:
        cleanUpTimeoutMs: 600000
        script:
          - cancellable:
              - call: hotel
                job:
                  cleanUpTimeoutMs: 600000
                  script:
                    - cancellable: [{ step: book, tries: [{ pause: booking }] }]
                      cleanUp: [{ step: release, tries: [{ pause: releasing }] }, { step: confirm }]
            cleanUp: [{ step: refund }]
      as: trip
    - untilRan: [book, booking]
    - cancel: $trip
    - untilRan: [book, booking, release, releasing]
    - until: $trip
      expect: { state: waiting, waitReason: call, cleanUp: { awaitsCalledJobs: true } }
    - resume: releasing
    - wait: $trip
      expect: { state: cancelled, cleanUp: { state: finished, awaitsCalledJobs: false } }
    - ran: [book, booking, release, releasing, confirm, refund]

- name: a caller can't resume a called job that has failed and undone its work
  actions:
    - submit:
        script:
          - call: hotel
            job: &misusing
              cleanUpTimeoutMs: 600000
              script:
                - cancellable: [{ step: book }, { step: pay, tries: [{ step: nested }] }]
                  cleanUp: [{ step: undo }]
                  swallow: true
      as: trip
    - wait: $trip
      expect: { state: failed, journal: { entries: [{ children: [{ error: { type: DurableStepError } }] }] } }
    - retry: $trip
      refused: { code: failedPrecondition }
    - retry: $trip
      with: { fromEntry: hotel }
    - wait: $trip
      expect: { state: succeeded }
    - ran: [book, pay, undo, book, pay]

- name: a workflow fails when its step has cleaned up after a failure
  actions:
    - submit: { workflow: { steps: [{ name: hotel, job: *misusing }] } }
      as: trip
    - wait: $trip
      expect: { state: failed }
    - ran: [book, pay, undo]

- name: a job's timeout first uses up the tries of its step, and then starts the clean-up
  except: { python: its test client applies no job timeouts }
  actions:
    - submit:
        cleanUpTimeoutMs: 600000
        startToCloseTimeoutMs: 1000
        script:
          - cancellable:
              [{ step: book, retry: { maxAttempts: 2, initialMs: 1 }, tries: [{ pause: hang }, { pause: hang }] }]
            cleanUp: [{ step: undo }]
            swallow: true
      as: trip
    - wait: $trip
      expect: { state: failed, cleanUp: { state: finished, failure: { type: timedOut } } }
    - ran: { book: 2, undo: 1 }
    - retry: $trip
      refused: { code: failedPrecondition }

- name: a consumer that has cleaned up after a failure passes nothing on, and a fresh retry gets all of its messages
  actions:
    - send: &seats
        uniqueKey: seats
        cleanUpTimeoutMs: 600000
        script:
          - cancellable:
              [{ receive: first }, { signal: go }, { step: book, tries: [{ step: nested }] }, { receive: second }]
            cleanUp: [{ step: undo }]
            swallow: true
      topic: seat
      data: 1
      as: consumer
    - { send: *seats, topic: seat, data: 2 }
    - signal: $consumer.go
    - wait: $consumer
      expect: { state: failed, cleanUp: { state: finished }, journal: { unreadCount: 1, passedOnTo: null } }
    - retry: $consumer
      with: { fresh: true }
    - signal: $consumer.go
    - wait: $consumer
      expect: { state: succeeded, journal: { unreadCount: 0 } }
    - ran: [book, undo, book]

- name: a clean-up waits for a step that ignores its signal
  except: &killed { python: its worker kills a handler before it reports the attempt }
  actions:
    - submit:
        cleanUpTimeoutMs: 600000
        killGraceMs: 1
        script:
          - cancellable: &hanging [{ step: book, tries: [{ pause: booking, ignoresStop: true }] }]
            cleanUp: [{ step: undo }]
      as: trip
    - untilRan: [book, booking]
    - cancel: $trip
    - until: $trip
      expect: { state: ready, cleanUp: { state: running, heldSinceMs: { not: 0 } } }
    - list: { needsAttention: true }
      expect: [$trip]
    - ran: [book, booking]
    - resume: booking
    - wait: $trip
      expect: { state: cancelled, cleanUp: { state: finished, overtook: null } }
    - ran: [book, booking, undo]

- name: a clean-up waits for the step of a called job that ignores its signal
  except: *killed
  actions:
    - submit:
        cleanUpTimeoutMs: 600000
        script:
          - cancellable: [{ call: hotel, job: { killGraceMs: 1, script: *hanging } }]
            cleanUp: [{ step: undo }]
      as: trip
    - untilRan: [book, booking]
    - cancel: $trip
    - until: $trip
      expect: { state: ready, cleanUp: { state: running } }
    - ran: [book, booking]
    - resume: booking
    - wait: $trip
      expect: { state: cancelled, cleanUp: { state: finished } }

- name: a clean-up that has waited too long for a step runs beside it, and names it
  except: *killed
  actions:
    - submit:
        cleanUpTimeoutMs: 8000
        killGraceMs: 1
        script: [{ cancellable: *hanging, cleanUp: [{ step: undo }] }]
      as: trip
    - untilRan: [book, booking]
    - cancel: $trip
    - wait: $trip
      expect: { state: cancelled, cleanUp: { state: overlapped, overtook: { attempt: 1, steps: [book] } } }
    - list: { needsAttention: true }
      expect: [$trip]
    - resume: booking
    - retry: $trip
      refused: { code: failedPrecondition }
    - retry: $trip
      with: { fromEntry: undo }
    - wait: $trip
      expect: { cleanUp: { state: finished } }
    - ran: [book, booking, undo, undo]

- name: a job that has repeated a name undoes its work, even if its undos repeat a name too
  actions:
    - submit:
        cleanUpTimeoutMs: 600000
        script:
          - cancellable: [{ step: book }, { step: book }]
            cleanUp: [{ step: undo }, { step: undo }, { sleep: replay, ms: 1 }, { step: notify }]
      as: trip
    - wait: $trip
      expect: { state: failed, cleanUp: { state: finished, failure: { type: DurableStepError } } }
    - ran: [book, undo, undo, notify]

- name: a clean-up has not finished if a repeated name has cut off the undos that followed an error
  actions:
    - submit:
        cleanUpTimeoutMs: 600000
        script:
          - try: [{ step: book, retry: { maxAttempts: 1 }, tries: [{ fail: sold out }] }]
          - step: undo
          - step: undo
      as: trip
    - wait: $trip
      expect: { state: failed, cleanUp: { state: failed, failure: { type: DurableStepError } } }
    - { list: { needsAttention: true }, expect: [$trip] }
    - ran: [book, undo]

- name: a job that has used an invalid name undoes its work
  actions:
    - submit:
        cleanUpTimeoutMs: 600000
        script: [{ cancellable: [{ step: book }, { signal: not a name }], cleanUp: [{ step: undo }] }]
      as: trip
    - wait: $trip
      expect: { state: failed, cleanUp: { state: finished } }
    - ran: [book, undo]
