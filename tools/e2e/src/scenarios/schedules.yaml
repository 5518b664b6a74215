- name: a schedule is created, changed, paused and deleted
  actions:
    - {
        setSchedule: $own,
        with: &rare { cron: 0 0 29 2 *, job: { script: [{ signal: go }] } },
        expect: { change: created },
      }
    - { setSchedule: $own, with: *rare, expect: { change: unchanged } }
    - { setSchedule: $own, with: { <<: *rare, timeZone: Asia/Tokyo }, expect: { change: updated } }
    - { setSchedule: $own, with: { <<: *rare, description: 每晚汇总 }, expect: { change: updated } }
    - { getSchedule: $own, expect: { spec: { description: 每晚汇总 } } }
    - { pauseSchedule: $own, with: { ifRevision: 999999 }, refused: { reason: REVISION_MISMATCH } }
    - { pauseSchedule: $own, with: { reason: audit } }
    - { getSchedule: $own, expect: { paused: true, pauseReason: audit } }
    - resumeSchedule: $own
    - deleteSchedule: $own
    - { trigger: $own, refused: { code: notFound, reason: SCHEDULE_UNKNOWN } }

- name: by default, runs overlap only if their schedule has no timing
  actions:
    - { setSchedule: $own-timed, with: *rare }
    - { trigger: $own-timed, expect: { outcome: fired, reason: due } }
    - { trigger: $own-timed, expect: { outcome: skipped, reason: overlap } }
    - { setSchedule: $own, with: { timeZone: Asia/Tokyo, job: { script: [{ signal: go }] } } }
    - { trigger: $own, expect: { outcome: fired } }
    - { trigger: $own, expect: { outcome: fired } }

- name: a run gets the date and the values of its trigger, which must be valid
  actions:
    - setSchedule: $own
      with: { params: [{ name: rows, type: integer }], job: { script: [{ read: date }, { read: params }] } }
    - { trigger: $own, refused: &invalid { code: invalidArgument } }
    - { trigger: $own, with: { params: { rows: many } }, refused: *invalid }
    - { trigger: $own, with: { params: { rows: 5 }, date: '2026-02-30' }, refused: *invalid }
    - { trigger: $own, with: { params: { rows: 5 }, date: '2026-02-28' }, as: run }
    - { wait: $run, expect: { scheduleId: $own, date: '2026-02-28', result: ['2026-02-28', { rows: 5 }] } }

- name: a schedule with a mistake is refused
  actions:
    - { setSchedule: two words, with: *rare, refused: *invalid }
    - { setSchedule: $own, with: { <<: *rare, params: [{ name: rows }] }, refused: *invalid }
    - { setSchedule: $own, with: { <<: *rare, keepRuns: 10001 }, refused: *invalid }
    - { setSchedule: $own, with: { job: { script: [], uniqueKey: a } }, refused: *invalid }
    - { setSchedule: $own, with: { job: { script: [], runAtMs: 1000 } }, refused: *invalid }
    - { setSchedule: $own, with: { job: { script: [], params: [{ name: a, default: b }] } }, refused: *invalid }
    - { setSchedule: $own, with: { job: { workflow: { steps: [] } } }, refused: *invalid }

- name: a timing with a mistake is refused
  actions:
    - { setSchedule: $own, with: { <<: *rare, cron: '0 24 * * *' }, refused: *invalid }
    - { setSchedule: $own, with: { <<: *rare, cron: '* * * *' }, refused: *invalid }
    - { setSchedule: $own, with: { <<: *rare, cron: '*/0 * * * *' }, refused: *invalid }
    - { setSchedule: $own, with: { <<: *rare, cron: '0 9 * * monday' }, refused: *invalid }
    - { setSchedule: $own, with: { <<: *rare, cron: '@reboot' }, refused: *invalid }
    - { setSchedule: $own, with: { <<: *rare, timeZone: CEST }, refused: *invalid }
    - { setSchedule: $own, with: { everyMs: 10, job: { script: [] } }, refused: *invalid }
    - { setSchedule: $own, with: { everyMs: 1500, job: { script: [] } }, refused: *invalid }

- name: unusual cron expressions and time zones are accepted
  actions:
    - { setSchedule: $own, with: { <<: *rare, cron: '@Yearly' } }
    - { setSchedule: $own, with: { <<: *rare, cron: '0/30 1,5/2 29 feb/12 *' } }
    - { setSchedule: $own, with: { <<: *rare, cron: '0 05 1-9/2,23 ? FEB mon#2' } }
    - { setSchedule: $own, with: { <<: *rare, cron: ' 0  0 L,15W 2 fri-sun' } }
    - { setSchedule: $own-0, with: { timeZone: '+05:30', job: { script: [] } } }
    - { trigger: $own-0, expect: { outcome: fired } }
    - { setSchedule: $own-1, with: { timeZone: '-08', job: { script: [] } } }
    - { trigger: $own-1, expect: { outcome: fired } }
    - { setSchedule: $own-2, with: { timeZone: 'europe/berlin', job: { script: [] } } }
    - { trigger: $own-2, expect: { outcome: fired } }
