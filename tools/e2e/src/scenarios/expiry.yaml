- name: a job that has expired doesn't run, starts its onFailure job, and runs when it is retried
  actions:
    - { submit: { script: [{ note: work }], expiresAtMs: 1000, onFailure: { script: [{ note: alert }] } }, as: job }
    - { wait: $job, expect: { state: expired, attempts: [] } }
    - untilRan: [alert]
    - retry: $job
    - { wait: $job, expect: { state: succeeded } }

- name: a job expires during a delay that is too long
  actions:
    - { submit: { script: [], delayMs: 3600000, expiresAtMs: { inMs: 200 } }, as: job }
    - { wait: $job, expect: { state: expired } }

- name: a job runs before its deadlines
  actions:
    - submit: { script: [], runAtMs: 1000, expiresAtMs: { inMs: 3600000 }, scheduleToStartTimeoutMs: 3600000 }
      as: job
    - { wait: $job, expect: { state: succeeded } }

- name: a job expires while another job holds its unique key
  actions:
    - submit:
        {
          script: [{ signal: go }, { try: [{ step: slow, timeoutMs: 50, tries: [{ pause: hanging }] }] }],
          uniqueKey: a,
        }
      as: first
    - { until: $first, expect: { waitReason: signal } }
    - { submit: { script: [], uniqueKey: a, expiresAtMs: { inMs: 20 } }, as: second }
    - signal: $first.go
    - wait: $first
    - { wait: $second, expect: { state: expired } }

- name: a step that has expired fails its workflow
  actions:
    - { submit: { workflow: { steps: [{ name: late, job: { script: [], expiresAtMs: 1000 } }] } }, as: flow }
    - wait: $flow
      expect: { state: failed, parts: { steps: [{ state: failed, reason: no worker started it in time }] } }
    - { get: $flow.late, expect: { state: expired } }

- name: a called job that has expired fails the call
  actions:
    - { submit: { script: [{ try: [{ call: late, job: { script: [], expiresAtMs: 1000 } }] }] }, as: caller }
    - { wait: $caller, expect: { result: [{ error: CallFailed }] } }

- name: an array fails when its tasks have expired
  actions:
    - { submit: { script: [{ note: task }], array: { size: 2 }, expiresAtMs: 1000 }, as: array }
    - { wait: $array, expect: { state: failed, parts: { failed: 2 } } }
    - ran: []

- name: an array expires during a delay that is too long
  actions:
    - {
        submit: { script: [{ note: task }], array: { size: 2 }, delayMs: 3600000, expiresAtMs: { inMs: 200 } },
        as: array,
      }
    - { wait: $array, expect: { state: expired } }
    - ran: []
