- name: a fresh retry keeps the payload of the last restart, and says so
  actions:
    - submit: { script: [{ step: first }, { restart: [{ note: second, tries: [{ fail: bug }] }] }] }
      as: load
    - wait: $load
      expect: { state: failed }
    - retry: $load
      with: { fresh: true }
      expect: { journal: { payloadNotice: { contains: submitted payload } } }
    - wait: $load
      expect: { state: succeeded }
    - ran: [first, second, second]

- name: the copy of a job that has restarted starts from the submitted payload
  except: { typescript: has no resubmit, python: has no resubmit }
  actions:
    - submit: { script: [{ step: first }, { restart: [{ step: second }] }] }
      as: load
    - wait: $load
    - resubmit: $load
      as: copy
      expect: { warnings: [{ contains: submitted payload }] }
    - wait: $copy
    - ran: [first, second, first, second]

- name: a repeated approval is refused until the next round waits for it
  actions:
    - submit: { script: [{ signal: approve }, { restart: [{ signal: month }, { signal: approve }] }] }
      as: payout
    - signal: $payout.approve
    - until: $payout
      expect: { journal: { waitsFor: month } }
    - signal: $payout.approve
      refused: { reason: SIGNAL_TOO_LATE, message: { contains: restarted } }
    - signal: $payout.month
    - until: $payout
      expect: { journal: { waitsFor: approve } }
    - signal: $payout.approve
      expect: { outcome: delivered }
    - wait: $payout
      expect: { state: succeeded }

- name: only a new idempotency key approves the next round early
  actions:
    - submit: { script: [{ signal: approve }, { restart: [{ signal: month }, { signal: approve }] }] }
      as: payout
    - signal: $payout.approve
      with: { idempotencyKey: $own-1 }
    - until: $payout
      expect: { journal: { waitsFor: month } }
    - signal: $payout.approve
      with: { idempotencyKey: $own-1 }
      expect: { outcome: repeated }
    - signal: $payout.approve
      with: { idempotencyKey: 3f2b8c1e-7a4d-4e9b-8c55-0d1e2f3a4b5c }
      expect: { outcome: kept }
    - signal: $payout.month
      with: { idempotencyKey: $own-1 }
      expect: { outcome: delivered }
    - wait: $payout
      expect: { state: succeeded }
