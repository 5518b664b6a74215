- name: patched is false only for a job that had come beyond it, until a retry removes what it had done there
  actions:
    - submit: &order
        script:
          - step: reserve
          - { deployed: v2, do: [{ patched: pay }] }
          - signal: pay
          - { sleep: rest, ms: 10 }
          - { deployed: v2, do: [{ patched: pay }, { patched: later }] }
      as: old
    - until: $old
      expect: { waitReason: signal }
    - resume: v2
    - { submit: *order, as: new }
    - signal: $old.pay
    - signal: $new.pay
    - wait: $old
      expect: { result: [reserve, [old], null, null, [old, new]] }
    - wait: $new
      expect: &patched { result: [reserve, [new], null, null, [new, new]] }
    - { retry: $old, with: { fromEntry: pay } }
    - signal: $old.pay
    - wait: $old
      expect: *patched

- name: a restart forgets the answers of patched
  actions:
    - submit:
        script:
          - { deployed: v2, do: [{ patched: tax }] }
          - signal: month
          - restart: [{ patched: tax }]
      as: job
    - until: $job
      expect: { waitReason: signal }
    - resume: v2
    - signal: $job.month
    - wait: $job
      expect: { result: [new] }

- name: a job that is cancelled after a patched was added undoes its work
  actions:
    - submit:
        cleanUpTimeoutMs: 600000
        script:
          - { deployed: v2, do: [{ patched: insurance }] }
          - cancellable: [{ step: book }, { signal: travel }]
            cleanUp: [{ step: undo }]
      as: trip
    - until: $trip
      expect: { waitReason: signal }
    - resume: v2
    - cancel: $trip
    - wait: $trip
      expect: { state: cancelled, cleanUp: { state: finished } }
    - ran: [book, undo]

- name: patched is false for a job whose old step has failed, because that step may have done its work
  actions:
    - submit:
        script:
          - step: reserve
          - { deployed: v2, do: [{ patched: tax }] }
          - { step: charge, tries: [{ fail: no answer }] }
      as: job
    - wait: $job
      expect: { state: failed }
    - resume: v2
    - retry: $job
    - wait: $job
      expect: { result: [reserve, [old], charge] }

- name: patched is true for a job whose failed step comes before it
  actions:
    - submit:
        script:
          - { step: reserve, tries: [{ fail: no answer }] }
          - { deployed: v2, do: [{ patched: tax }] }
      as: job
    - wait: $job
      expect: { state: failed }
    - resume: v2
    - retry: $job
    - wait: $job
      expect: { result: [reserve, [new]] }

- name: patched is false for a job that was stopped inside its old step
  actions:
    - submit:
        script:
          - step: reserve
          - { deployed: v2, do: [{ patched: tax }] }
          - { step: charge, tries: [{ pause: bank }] }
      as: job
    - untilRan: { bank: 1 }
    - cancel: $job
    - wait: $job
    - resume: v2
    - retry: $job
    - wait: $job
      expect: { result: [reserve, [old], charge] }

- name: a retry that starts a job afresh lets it take the new path after all
  actions:
    - submit:
        script:
          - { deployed: v2, do: [{ patched: tax }] }
          - { step: charge, tries: [{ fail: no answer }] }
      as: job
    - wait: $job
    - resume: v2
    - { retry: $job, with: { fresh: true } }
    - wait: $job
      expect: { result: [[new], charge] }
