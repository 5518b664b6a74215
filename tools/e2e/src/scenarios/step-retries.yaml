- name: context.retry and errors use up the same tries of a step, whatever the job's policy allows
  actions:
    - submit:
        retry: { maxAttempts: 9 }
        script:
          - try:
              - step: ask
                retry: { maxAttempts: 3, initialMs: 1 }
                tries: [{ retryAfterMs: 1 }, { fail: busy }, { retryAfterMs: 1 }]
      as: job
    - wait: $job
      expect:
        result: [{ error: StepFailed, errorName: RetryRefused, tries: 3 }]
        attempts: [{ state: succeeded }]
    - ran: { ask: 3 }

- name: the delay of context.retry replaces the back-off of a step, also in a job that has one try
  actions:
    - submit:
        retry: { maxAttempts: 1 }
        script: [{ step: ask, retry: { initialMs: 3600000 }, tries: [{ retryAfterMs: 1 }] }]
      as: job
    - wait: $job
      expect: { attempts: [{ state: succeeded }], journal: { entries: [{ tries: 2 }] } }

- name: a snooze costs a step no try
  actions:
    - submit:
        script: [{ step: poll, retry: { maxAttempts: 1 }, tries: [{ snoozeMs: 1 }] }]
      as: job
    - wait: $job
      expect: { state: succeeded, journal: { entries: [{ tries: 1 }] } }
    - ran: { poll: 2 }

- name: the timeout of a step uses up its tries
  actions:
    - submit:
        script:
          - try:
              - step: ask
                retry: { maxAttempts: 2, initialMs: 1 }
                timeoutMs: 20
                tries: [{ pause: hang }, { pause: hang }]
      as: job
    - wait: $job
      expect: { result: [{ error: StepFailed, errorName: timedOut, tries: 2 }] }

- name: the timeout of a job uses up the tries of its running step
  except: { python: "its test client ignores a job's timeout" }
  actions:
    - submit:
        startToCloseTimeoutMs: 300
        retry: { maxAttempts: 100, initialMs: 1 }
        script:
          - try: [{ step: ask, retry: { maxAttempts: 2, initialMs: 1 }, tries: [{ pause: hang }, { pause: hang }] }]
      as: job
    - wait: $job
      expect: { result: [{ error: StepFailed, errorName: timedOut, tries: 2 }] }

- name: context.retry in a step without a policy retries the job
  actions:
    - submit:
        script: [{ step: ask, tries: [{ retryAfterMs: 1 }] }]
      as: job
    - wait: $job
      expect: { attempts: [{ state: failed }, { state: succeeded }] }
