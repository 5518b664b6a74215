- name: a job is retried by its policy, and then starts its onFailure job
  actions:
    - submit:
        script: [{ note: work }, { fail: broken }]
        mode: atLeastOnce
        retry: { maxAttempts: 2, initialMs: 0 }
        onFailure: { script: [{ note: alert }] }
      as: job
    - { wait: $job, expect: { state: failed, failedAttempts: 2, attempts: [{ state: failed }, { state: failed }] } }
    - untilRan: [work, work, alert]
    - { count: { labels: { synod.failed-job: $job } }, expect: { total: 1 } }

- name: an error that the policy lists is not retried
  actions:
    - {
        submit: { script: [{ fail: broken }], retry: { notRetriedErrors: [ScriptError, script.ScriptError] } },
        as: job,
      }
    - { wait: $job, expect: { state: failed, attempts: [{ state: failed }] } }

- name: an attempt that takes too long times out
  except: { python: it ignores this timeout }
  actions:
    - { submit: { script: [{ pause: hanging }], startToCloseTimeoutMs: 100 }, as: job }
    - { wait: $job, expect: { state: failed, attempts: [{ state: timedOut }] } }

- name: a job is cancelled once, and deleted only when it has finished and has the given revision
  actions:
    - { submit: { script: [{ signal: go }] }, as: job }
    - { until: $job, expect: { waitReason: signal } }
    - { delete: $job, refused: { reason: JOB_STATE_UNFIT } }
    - { cancel: $job, with: { reason: { characters: 2001 } }, refused: { code: invalidArgument } }
    - { cancel: $job, expect: { alreadyFinal: false } }
    - { cancel: $job, expect: { alreadyFinal: true } }
    - { send: $job, refused: { reason: MESSAGE_UNDELIVERABLE } }
    - { delete: $job, with: { ifRevision: 999 }, refused: { reason: REVISION_MISMATCH } }
    - delete: $job
    - { get: $job, refused: { code: notFound } }

- name: a test client refuses to change or resubmit a job
  except: { cluster: it has these methods }
  actions:
    - { submit: { script: [] }, as: job }
    - { change: $job, with: { priority: 1 }, refused: { code: unimplemented } }
    - { resubmit: $job, refused: { code: unimplemented } }
