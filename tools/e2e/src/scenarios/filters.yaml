- name: each filter selects its jobs, newest first
  actions:
    - submitMany:
        - { script: [], labels: { team: red, tier: gold }, uniqueKey: a }
        - { script: [{ fail: broken }], labels: { team: red } }
        - { script: [{ signal: go }] }
        - { script: [], queue: $own-other }
      as: [done, failed, waiting, other]
    - wait: $done
    - wait: $failed
    - { until: $waiting, expect: { waitReason: signal } }
    - { list: { pageSize: 1 }, expect: &all [$waiting, $failed, $done] }
    - { list: { states: [], text: '', childJobs: false }, expect: *all }
    - { list: { queue: $own-other }, expect: [$other] }
    - { list: { states: [failed, waiting] }, expect: [$waiting, $failed] }
    - { list: { labels: { team: red, tier: gold } }, expect: [$done] }
    - { list: { uniqueKey: a }, expect: [$done] }
    - { list: { awaitingSignal: true }, expect: [$waiting] }
    - { list: { sinceMs: 1000, untilMs: { inMs: 3600000 } }, expect: *all }
    - { list: { sinceMs: { inMs: 3600000 } }, expect: [] }
    - { list: { untilMs: 1000 }, expect: [] }
    - { list: { outdated: true }, expect: [] }
    - { list: { oldestFirst: true, pageSize: 1 }, expect: &oldest [$done, $failed, $waiting] }
    - { list: { oldestFirst: true, sinceMs: 1000, untilMs: { inMs: 3600000 } }, expect: *oldest }
    - { list: { oldestFirst: true, sinceMs: { inMs: 3600000 } }, expect: [] }
    - { list: { oldestFirst: true, uniqueKey: a }, expect: [$done] }
    - { count: { awaitingSignal: true }, expect: { total: 1 } }
    - count: {}
      with: { groupBy: state }
      expect: { total: 3, groups: [{ key: failed, count: 1 }, { key: succeeded }, { key: waiting }] }

- name: a job awaits a signal also in a select that lists one
  actions:
    - submitMany:
        - { script: [{ select: next, topics: [message], signals: [stop] }] }
        - { script: [{ select: next, topics: [message] }] }
      as: [stoppable, other]
    - { until: $stoppable, expect: { waitReason: select } }
    - { until: $other, expect: { waitReason: select } }
    - { list: { awaitingSignal: true }, expect: [$stoppable] }
    - { send: $stoppable, data: tea }
    - wait: $stoppable
    - { list: { awaitingSignal: true }, expect: [] }

- name: a handler is selected by its exact name, and an empty name is refused
  actions:
    - submitMany:
        - { script: [{ signal: go }] }
        - { handler: { handler: script-2 }, queue: $own }
        - { exec: { command: script }, queue: $own }
      as: [exact, longer, command]
    - { list: { handler: script }, expect: [$exact] }
    - { count: { handler: Script }, expect: { total: 0 } }
    - { list: { handler: '' }, refused: { code: invalidArgument } }
    - { count: { handler: '' }, refused: { code: invalidArgument } }
    - { cancelMany: { handler: '' }, refused: { code: invalidArgument } }
    - { cancelMany: { handler: script }, expect: { jobIds: [$exact] } }
    - cancelMany: {}
    - { deleteMany: { handler: script-2 }, expect: { jobIds: [$longer] } }

- name: a limit key selects the jobs of one customer in lists, counts and bulk actions
  actions:
    - submitMany:
        - { script: [{ fail: broken }], limitKey: acme }
        - { script: [{ fail: broken }], limitKey: acme-2 }
        - { script: [{ signal: go }], limitKey: acme }
        - { script: [{ signal: go }] }
        - { script: [], limitKey: acme, queue: $own-other }
      as: [failed, longer, asking, keyless, other]
    - wait: $failed
    - wait: $longer
    - { until: $asking, expect: { waitReason: signal } }
    - { until: $keyless, expect: { waitReason: signal } }
    - { list: { limitKey: acme, pageSize: 1 }, expect: [$asking, $failed] }
    - { list: { limitKey: acme, queue: $own-other }, expect: [$other] }
    - { count: { limitKey: acme }, expect: { total: 2 } }
    - { count: { limitKey: Acme }, expect: { total: 0 } }
    - { cancelMany: { limitKey: acme }, expect: { jobIds: [$asking] } }
    - { deleteMany: { limitKey: acme }, with: { jobIds: [$failed, $longer] }, expect: { jobIds: [$failed] } }
    - { list: {}, expect: [$keyless, $asking, $longer] }

- name: several unique keys select the jobs of lists, counts and bulk actions
  actions:
    - submitMany:
        - { script: [], uniqueKey: a }
        - { script: [{ signal: go }], uniqueKey: b }
        - { script: [{ signal: go }], uniqueKey: c }
        - { script: [{ signal: go }] }
      as: [done, named, unnamed, keyless]
    - wait: $done
    - { list: { uniqueKeys: [a, c, unused] }, expect: [$unnamed, $done] }
    - { list: { uniqueKeys: [c, b, a], oldestFirst: true, pageSize: 1 }, expect: [$done, $named, $unnamed] }
    - { list: { uniqueKeys: [] }, refused: { code: invalidArgument } }
    - { count: { uniqueKeys: [] }, refused: { code: invalidArgument } }
    - { count: { uniqueKeys: [a, b, b, unused] }, expect: { total: 2 } }
    - { cancelMany: { uniqueKeys: [] }, refused: { code: invalidArgument } }
    - { cancelMany: { uniqueKeys: [a] }, with: { jobIds: [$unnamed, $keyless] }, expect: { jobIds: [] } }
    - { cancelMany: { uniqueKeys: [a, b] }, expect: { jobIds: [$named] } }
    - { deleteMany: { uniqueKeys: [a, c] }, expect: { jobIds: [$done] } }

- name: an empty or unset limit key is refused
  actions:
    - { list: { limitKey: '' }, refused: &noKey { code: invalidArgument } }
    - { list: { limitKey: null }, refused: *noKey }
    - { count: { limitKey: '' }, refused: *noKey }
    - { count: { limitKey: null }, refused: *noKey }
    - { cancelMany: { limitKey: '' }, refused: *noKey }
    - { deleteMany: { limitKey: null }, refused: *noKey }

- name: a limit key selects an array as one job, and steps and array tasks only with childJobs
  actions:
    - { submit: { script: [], array: { size: 2 }, limitKey: acme }, as: array }
    - submit:
        workflow:
          steps:
            - { name: keyed, job: { script: [], limitKey: acme } }
            - { name: keyless, job: { script: [] } }
      as: flow
    - wait: $array
    - wait: $flow
    - { list: { limitKey: acme }, expect: [$array] }
    - { count: { limitKey: acme, childJobs: true }, expect: { total: 3 } }
    - { listJobs: { limitKey: acme, parent: $flow }, expect: [{ part: keyed }] }

- name: with childJobs, counts and cancellations reach the steps of a workflow in another queue
  actions:
    - submit:
        queue: $own-other
        workflow:
          steps:
            - { name: child, job: { script: [{ signal: go }], queue: $own } }
            - { name: parent, job: { script: [], queue: $own }, needs: { child: succeeded } }
      as: flow
    - { until: $flow.child, expect: { waitReason: signal } }
    - { count: { handler: script }, expect: { total: 0 } }
    - { count: { handler: script, childJobs: true }, expect: { total: 1 } }
    - cancelMany: { childJobs: true, states: [waiting, ready] }
    - { wait: $flow.parent, expect: { state: cancelled } }

- name: jobs are found by their worker and by a text, which never matches a secret
  except: { python: it refuses these filters }
  actions:
    - submitMany:
        - { script: [{ value: Needle }] }
        - { script: [{ value: Needle }], handler: { secretPayload: true } }
        - { workflow: { steps: [{ name: needles, job: { script: [], description: 退款 } }] } }
        - { script: [], description: 退款 }
      as: [open, secret, flow, described]
    - wait: $open
    - { list: { text: NEEDLE }, expect: [$flow, $open] }
    - { list: { text: 退款 }, expect: [$described, $flow] }
    - { list: { worker: nobody }, expect: [] }

- name: a filter that a test client lacks is refused
  except: { cluster: it has all filters, typescript: it has all filters }
  actions:
    - { list: { text: needle }, refused: { code: unimplemented } }
    - { cancelMany: { worker: nobody }, refused: { code: unimplemented } }

- name: an invalid filter is refused
  actions:
    - { list: { state: failed }, refused: &invalid { code: invalidArgument } }
    - { list: { states: [done] }, refused: *invalid }
    - { list: { uniqueKey: '' }, refused: *invalid }
    - { list: { date: yesterday }, refused: *invalid }
    - { list: { pageSize: 1001 }, refused: *invalid }
    - { count: { awaitingSignal: true, states: [failed] }, refused: *invalid }

- name: a parent lists all of its steps, and other filters find those that have had their turn
  actions:
    - setSchedule: $own
      with:
        job:
          workflow:
            steps:
              - { name: first, job: { script: [] } }
              - { name: skipped, job: { script: [] }, needs: { first: failed } }
              - { name: asking, job: { script: [{ note: asking }, { signal: go }] }, needs: { first: succeeded } }
              - { name: last, job: { script: [] }, needs: { asking: succeeded } }
    - { trigger: $own, with: { date: '2026-03-01' }, as: run }
    - { until: $run.asking, expect: { waitReason: signal } }
    - { list: { schedule: $own, date: '2026-03-01' }, expect: [$run] }
    - { list: { schedule: $own-other }, expect: [] }
    - { list: { date: '2026-03-02' }, expect: [] }
    - { listJobs: { awaitingSignal: true }, expect: [{ part: asking }] }
    - { listJobs: { childJobs: true, schedule: $own, date: '2026-03-01' }, expect: [{ part: asking }, { part: first }] }
    - { listJobs: { parent: $run }, expect: [{ part: first }, { part: skipped }, { part: asking }, { part: last }] }

- name: called jobs are listed with the others, and by their caller
  actions:
    - {
        submit: { script: [{ callAll: both, jobs: [{ script: [{ value: 1 }] }, { script: [{ value: 2 }] }] }] },
        as: caller,
      }
    - wait: $caller
    - { listJobs: { parent: $caller }, expect: [{ result: [1] }, { result: [2] }] }
    - { list: { parent: $caller, states: [failed] }, expect: [] }
    - { count: {}, expect: { total: 3 } }

- name: a bulk action changes only the jobs that match and suit it
  actions:
    - submitMany: [{ script: [] }, { script: [{ signal: go }] }, { script: [{ receive: next }] }]
      as: [done, asking, idle]
    - wait: $done
    - { until: $asking, expect: { waitReason: signal } }
    - { cancelMany: {}, with: { dryRun: true }, expect: { jobIds: [$idle, $asking] } }
    - { cancelMany: { untilMs: 1000 }, expect: { jobIds: [] } }
    - { cancelMany: {}, with: { jobIds: [] }, expect: { jobIds: [] } }
    - { cancelMany: { awaitingSignal: true }, with: { reason: stale }, expect: { jobIds: [$asking] } }
    - { wait: $asking, expect: { state: cancelled, cancelReason: stale } }
    - deleteMany: {}
      with: { jobIds: [$done, $idle, $asking] }
      expect: { jobIds: [$done, $asking], skipped: [{ jobId: $idle }] }
    - { list: {}, expect: [$idle] }
