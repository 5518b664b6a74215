- name: a key replays its job, whatever the trace and the order of labels, and refuses any other
  actions:
    - {
        submit: &job { script: [{ note: a }], labels: { x: '1', y: '2' } },
        with: &key { idempotencyKey: $own },
        as: job,
      }
    - wait: $job
    - submit: { <<: *job, priority: 0, labels: { y: '2', x: '1', traceparent: other } }
      with: *key
      expect: { jobId: $job, replayed: true }
    - submit: { <<: *job, script: [{ note: b }] }
      with: *key
      refused: &reused { code: failedPrecondition, reason: IDEMPOTENCY_KEY_REUSED }
    - { submit: { <<: *job, priority: 1 }, with: *key, refused: *reused }
    - { submit: { <<: *job, limitKey: acme }, with: *key, refused: *reused }
    - { submitMany: [*job, *job], with: *key, refused: *reused }
    - { send: { script: [], uniqueKey: a }, with: *key, refused: *reused }
    - { list: {}, expect: [$job] }

- name: a key replays its batch only in the same order
  actions:
    - { submitMany: [*job, { script: [] }], with: *key, as: [first, second] }
    - { submitMany: [*job, { script: [] }], with: *key, expect: [{ jobId: $first }, { jobId: $second }] }
    - { submitMany: [{ script: [] }, *job], with: *key, refused: *reused }

- name: a key replays its message after the job has ended, and refuses any other
  actions:
    - { send: &consumer { script: [{ receive: next }], uniqueKey: a }, data: 1, with: *key, as: job }
    - wait: $job
    - { send: *consumer, data: 1, with: *key, expect: { jobId: $job, created: true, replayed: true } }
    - { send: *consumer, data: 2, with: *key, refused: *reused }
    - { submit: *consumer, with: *key, refused: *reused }

- name: a key replays its trigger, and refuses other values
  actions:
    - { setSchedule: $own, with: { job: *job, params: [{ name: zone, default: eu }] } }
    - { trigger: $own, with: *key, as: run }
    - { trigger: $own, with: *key, expect: { jobId: $run, replayed: true } }
    - { trigger: $own, with: { <<: *key, params: { zone: us } }, refused: *reused }
    - { trigger: $own, with: { <<: *key, date: '2026-01-01' }, refused: *reused }

- name: an empty key is no key, a long key is refused, and a refused job doesn't use up its key
  actions:
    - { submit: *job, with: { idempotencyKey: '' } }
    - { submit: *job, with: { idempotencyKey: '' }, expect: { replayed: false } }
    - { submit: *job, with: { idempotencyKey: { characters: 257 } }, refused: { code: invalidArgument } }
    - { submit: { <<: *job, priority: 2097153 }, with: *key, refused: { code: invalidArgument } }
    - { submit: *job, with: *key, expect: { replayed: false } }
