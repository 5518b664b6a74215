- name: a step with always waits for an earlier step that ignores its signal
  except: &killed { python: its worker kills a handler before it reports the attempt }
  actions:
    - submit:
        workflow:
          steps:
            - { name: create, job: { killGraceMs: 1, script: &hanging [{ pause: creating, ignoresStop: true }] } }
            - { name: test, needs: { create: succeeded }, job: { script: [] } }
            - { name: destroy, always: true, needs: { test: finished }, job: { script: [{ note: destroy }] } }
      as: flow
    - untilRan: [creating]
    - cancel: $flow
    - { until: $flow.destroy, expect: &waiting { state: waiting, waitReason: stoppedHandler } }
    - ran: [creating]
    - resume: creating
    - { wait: $flow, expect: { state: cancelled } }
    - ran: [creating, destroy]
    - { list: { needsAttention: true }, expect: [] }

- name: the next job of a unique key waits for a handler that ignores its signal
  except: *killed
  actions:
    - { submit: { uniqueKey: a, killGraceMs: 1, script: *hanging }, as: first }
    - untilRan: [creating]
    - cancel: $first
    - { wait: $first, expect: { state: cancelled } }
    - { submit: { uniqueKey: a, script: [{ note: old }] }, as: next }
    - { submit: { uniqueKey: a, onDuplicate: replace, script: [{ note: new }] }, expect: { jobId: $next } }
    - { get: $next, expect: *waiting }
    - { retry: $next, refused: { code: failedPrecondition } }
    - resume: creating
    - { wait: $next, expect: { state: succeeded } }
    - ran: [creating, new]
    - { list: { needsAttention: true }, expect: [] }

- name: force ends the wait for a stopped handler, whose job then needs attention
  except: *killed
  actions:
    - { submit: { uniqueKey: a, killGraceMs: 1, script: *hanging }, as: first }
    - untilRan: [creating]
    - { submit: { uniqueKey: a, script: [] }, as: next }
    - cancel: $first
    - { until: $next, expect: *waiting }
    - { cancel: $first, with: { force: true }, expect: { alreadyFinal: true, endedWaits: true } }
    - { cancel: $first, with: { force: true }, expect: { alreadyFinal: true, endedWaits: null } }
    - { wait: $next, expect: { state: succeeded, overtakenBy: null } }
    - { get: $first, expect: { state: cancelled, overtakenBy: $next } }
    - { list: { needsAttention: true }, expect: [$first] }
    - resume: creating
    - retry: $first
    - { wait: $first, expect: { state: succeeded, overtakenBy: null } }
    - { list: { needsAttention: true }, expect: [] }

- name: a caller with cleanUpTimeoutMs gets the failure of a call when its handler has returned
  except: *killed
  actions:
    - submit:
        cleanUpTimeoutMs: 600000
        script: &calling
          - try: [{ call: machine, job: { startToCloseTimeoutMs: 100, killGraceMs: 1, script: *hanging } }]
          - step: undo
      as: caller
    - { until: $caller, expect: *waiting }
    - ran: [creating]
    - resume: creating
    - { wait: $caller, expect: { state: succeeded } }
    - ran: [creating, undo]

- name: another caller gets the failure of a call while its handler is still running
  except: *killed
  actions:
    - { submit: { script: *calling }, as: caller }
    - { wait: $caller, expect: { state: succeeded } }
    - { list: { needsAttention: true }, expect: [] }
    - resume: creating

- name: the next job of a unique key waits for a called job that is still in its grace period
  except: *killed
  actions:
    - {
        submit: { uniqueKey: a, script: [{ call: machine, job: { killGraceMs: 600000, script: *hanging } }] },
        as: first,
      }
    - untilRan: [creating]
    - { until: $first, expect: { waitReason: call } }
    - { submit: { uniqueKey: a, script: [{ note: next }] }, as: next }
    - cancel: $first
    - { until: $next, expect: *waiting }
    - resume: creating
    - wait: $next
    - ran: [creating, next]

- name: the newest job of a key waits for the clean-up of a job that the cancelled job has called
  actions:
    - submit:
        uniqueKey: a
        script: &leaving
          - call: machine
            job:
              cleanUpTimeoutMs: 600000
              script: [{ cancellable: [{ step: build, tries: [{ pause: building }] }], cleanUp: [{ pause: undoing }] }]
      as: old
    - untilRan: [build, building]
    - { submit: { uniqueKey: a, onDuplicate: cancel, script: [{ note: newest }] }, as: new }
    - { wait: $old, expect: { state: cancelled } }
    - untilRan: [build, building, undoing]
    - { get: $new, expect: *waiting }
    - resume: undoing
    - { wait: $new, expect: { state: succeeded } }
    - { list: { needsAttention: true }, expect: [] }

- name: a step with always waits for the clean-up of a job that an earlier step has called
  actions:
    - submit:
        workflow:
          steps:
            - { name: create, job: { script: *leaving } }
            - { name: destroy, always: true, needs: { create: finished }, job: { script: [{ note: destroy }] } }
      as: flow
    - untilRan: [build, building]
    - { until: $flow.create, expect: { waitReason: call } }
    - cancel: $flow
    - untilRan: [build, building, undoing]
    - { until: $flow.destroy, expect: *waiting }
    - resume: undoing
    - { wait: $flow, expect: { state: cancelled } }
    - ran: [build, building, undoing, destroy]

- name: a clean-up waits for the clean-up of a job that its called job has left behind
  actions:
    - submit:
        cleanUpTimeoutMs: 600000
        script: [{ cancellable: [{ call: middle, job: { script: *leaving } }], cleanUp: [{ step: outer }] }]
      as: caller
    - untilRan: [build, building]
    - cancel: $caller
    - untilRan: [build, building, undoing]
    - { until: $caller, expect: { state: ready } }
    - ran: [build, building, undoing]
    - resume: undoing
    - { wait: $caller, expect: { state: cancelled, cleanUp: { state: finished } } }
    - ran: [build, building, undoing, outer]

- name: the next job of a key waits for a called job that was cleaning up before its caller ended, until force
  actions:
    - { submit: { uniqueKey: a, script: *leaving }, as: old }
    - untilRan: [build, building]
    - { until: $old, expect: { waitReason: call } }
    - { list: { parent: $old }, as: [called] }
    - cancel: $called
    - untilRan: [build, building, undoing]
    - { submit: { uniqueKey: a, onDuplicate: cancel, script: [] }, as: new }
    - { until: $new, expect: *waiting }
    - { cancel: $old, with: { force: true }, expect: { alreadyFinal: true, endedWaits: true } }
    - { until: $new, expect: { state: succeeded } }
    - { get: $called, expect: { overtakenBy: $new, cleanUp: { state: running } } }
    - resume: undoing
    - { wait: $called, expect: { state: cancelled, cleanUp: { state: finished } } }
    - { list: { needsAttention: true }, expect: [$called] }

- name: steps with always wait for a stopped handler inside a nested workflow, and the inner one runs first
  except: { typescript: it refuses nested workflows, python: it refuses nested workflows }
  actions:
    - submit:
        workflow:
          steps:
            - name: each
              items: [a]
              job:
                workflow:
                  steps:
                    - { name: create, job: { killGraceMs: 1, script: *hanging } }
                    - { name: destroy, always: true, needs: { create: finished }, job: { script: [{ note: destroy }] } }
            - { name: report, always: true, needs: { each: finished }, job: { script: [{ note: report }] } }
      as: flow
    - untilRan: [creating]
    - cancel: $flow
    - { until: $flow.each.0.destroy, expect: *waiting }
    - ran: [creating]
    - resume: creating
    - { wait: $flow, expect: { state: cancelled } }
    - ran: [creating, destroy, report]
    - { list: { needsAttention: true }, expect: [] }
