- name: an option beyond its own limits is refused
  actions:
    - { field: queue, invalid: { script: [], queue: 'mail:out' } }
    - { field: queue, invalid: { script: [], queue: "mail\n" } }
    - { field: queue, invalid: { script: [], queue: { characters: 65 } } }
    - { field: handler, invalid: { handler: { handler: send mail } } }
    - { field: priority, invalid: { script: [], priority: 2097153 } }
    - { field: labels, invalid: { script: [], labels: { two words: a } } }
    - { field: labels, invalid: { script: [], labels: { note: { characters: 257 } } } }
    - { field: worker_labels, invalid: { script: [], workerLabels: { os: "a\nb" } } }
    - { field: unique_key, invalid: { script: [], uniqueKey: { characters: 257 } } }
    - { field: limit_key, invalid: { script: [], limitKey: "a\tb" } }
    - { field: lost_after, invalid: { script: [], lostAfterMs: 100 } }
    - { field: kill_grace, invalid: { script: [], killGraceMs: 3600001 } }
    - { field: max_lost_attempts, invalid: { script: [], maxLostAttempts: 1001 } }
    - { field: delay, invalid: { script: [], delayMs: 40000000000 } }
    - { field: max_attempts, invalid: { script: [], retry: { maxAttempts: 1001 } } }
    - { field: jitter_percent, invalid: { script: [], retry: { jitterPercent: 101 } } }
    - { field: array.size, invalid: { script: [], array: { size: 0 } } }
    - { field: resources, invalid: { script: [], resources: { memory: 512 } } }
    - { field: resources, invalid: { script: [], resources: { gpus: 1 } } }
    - { field: resources, invalid: { script: [], resources: { gpu: 0.5 } } }
    - { field: resources, invalid: { script: [], resources: { licence: -1 } } }
    - { field: resources, invalid: { script: [], resources: { two words: 1 } } }
    - { field: method, invalid: { http: { url: 'http://localhost/', method: post } } }
    - { field: constraints, invalid: { script: [], constraints: [os is linux] } }
    - { field: on_failure.priority, invalid: { script: [], onFailure: { script: [], priority: 2097153 } } }
    - { field: url, invalid: { http: { url: '' } } }
    - { list: {}, expect: [] }

- name: options at their limits are accepted
  actions:
    - submit:
        script: []
        priority: -2097152
        labels: { example.com/team: { characters: 256 }, empty: '' }
        uniqueKey: { characters: 256 }
        mode: atMostOnce
        retry: { maxAttempts: 1, initialMs: 0, maxMs: 0 }
        resources: { cpu: 0.25, memory: 1048576, gpu: 0 }
        constraints: [os=linux, 'zone not in (a, b)', ssd exists, driver version >= 1.2]
        waitForWorker: true

- name: options that contradict each other are refused
  actions:
    - { field: delay, invalid: { script: [], delayMs: 10, runAtMs: 1000 } }
    - { field: expires_at, invalid: { script: [], runAtMs: 1000, expiresAtMs: 1000 } }
    - { field: retry, invalid: { script: [], mode: atMostOnce, retry: { maxAttempts: 2 } } }
    - { field: retry, invalid: { script: [], mode: atMostOnce, retry: {} } }
    - { field: clean_up_timeout, invalid: { script: [], mode: atMostOnce, cleanUpTimeoutMs: 1000 } }
    - { field: clean_up_timeout, invalid: { exec: { command: ls }, cleanUpTimeoutMs: 1000 } }
    - { field: placement_key, invalid: { script: [], placement: boundedHash } }
    - { field: on_duplicate, invalid: { script: [], onDuplicate: drop } }
    - { field: max_delay, invalid: { script: [], uniqueKey: a, maxDelayMs: 10 } }
    - { field: max_delay, invalid: { script: [], uniqueKey: a, onDuplicate: replace, delayMs: 20, maxDelayMs: 10 } }
    - { field: poll, invalid: { script: [], poll: {} } }
    - { field: on_failure.unique_key, invalid: { script: [], onFailure: { script: [], uniqueKey: a } } }
    - { field: on_failure.on_failure, invalid: { script: [], onFailure: { script: [], onFailure: { script: [] } } } }

- name: a workflow with a mistake is refused
  actions:
    - { field: steps, invalid: { workflow: { steps: [] } } }
    - { field: steps, invalid: { workflow: { steps: [&step { name: a, job: { script: [] } }, *step] } } }
    - { field: name, invalid: { workflow: { steps: [{ <<: *step, name: _a }] } } }
    - { field: steps, invalid: { workflow: { steps: [{ <<: *step, needs: { b: succeeded } }] } } }
    - { field: steps, invalid: { workflow: { steps: [{ <<: *step, needs: { a: succeeded } }] } } }
    - { field: needs, invalid: { workflow: { steps: [*step, { <<: *step, name: b, needs: { a: done } }] } } }
    - { field: items, invalid: { workflow: { steps: [*step, { <<: *step, name: b, forEach: a, items: [x] }] } } }
    - { field: for_each, invalid: { workflow: { steps: [*step, { <<: *step, name: b, forEach: 'a.files[0]' }] } } }
    - { submit: { workflow: { steps: [{ <<: *step, items: [] }] } }, refused: { message: { contains: is empty } } }
    - { field: job.wait, invalid: { workflow: { steps: [{ name: a, items: [x], job: { wait: {} } }] } } }
    - { field: retry, invalid: { workflow: { steps: [*step] }, retry: {} } }
    - { field: mode, invalid: { workflow: { steps: [*step] }, mode: atLeastOnce } }
    - { field: job.priority, invalid: { workflow: { steps: [{ name: a, job: { script: [], priority: 2097153 } }] } } }
    - { field: job.unique_key, invalid: { workflow: { steps: [{ name: a, job: { script: [], uniqueKey: a } }] } } }
    - { field: job.retry, invalid: { workflow: { steps: [{ name: a, job: { wait: {}, retry: {} } }] } } }

- name: values must fit the declarations of their parameters
  actions:
    - submit: &report
        script: [{ read: params }]
        params:
          - { name: rows, type: integer }
          - { name: day, type: date, default: '2026-02-28' }
          - { name: zone, enum: [eu, us], default: eu }
          - { name: code, pattern: '[a-z]+', default: abc }
        paramValues: { rows: 5 }
      as: report
    - { wait: $report, expect: { result: [{ rows: 5, zone: eu }] } }
    - { field: param_values, invalid: { <<: *report, paramValues: {} } }
    - { field: param_values, invalid: { <<: *report, paramValues: { rows: many } } }
    - { field: param_values, invalid: { <<: *report, paramValues: { rows: 5, other: 1 } } }
    - { field: param_values, invalid: { <<: *report, paramValues: { rows: 5, day: '2026-02-30' } } }
    - { field: param_values, invalid: { <<: *report, paramValues: { rows: 5, zone: asia } } }
    - { field: param_values, invalid: { <<: *report, paramValues: { rows: 5, code: abc1 } } }

- name: an invalid job is refused in a batch, a message, a schedule and a call too
  actions:
    - submitMany: [{ script: [] }, &invalid { script: [], priority: 2097153 }]
      refused: &refusal { code: invalidArgument, reason: INVALID_REQUEST, field: { contains: priority } }
    - { send: { <<: *invalid, uniqueKey: a }, refused: *refusal }
    - { setSchedule: $own, with: { job: *invalid }, refused: *refusal }
    - { list: {}, expect: [] }
    - { submit: { script: [{ call: other, job: *invalid }] }, as: caller }
    - { wait: $caller, expect: { state: failed, attempts: [{ message: { contains: priority } }] } }

- name: the syntax of commands and requests is checked
  except: { python: these checks need the coordinator's parsers }
  actions:
    - { field: cwd, invalid: { exec: { command: ls, cwd: relative } } }
    - { field: url, invalid: { http: { url: no url } } }
