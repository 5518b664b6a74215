- name: steps inherit from their workflow, get earlier results, and are deleted with it
  actions:
    - submit:
        labels: { team: red }
        priority: 7
        workflow:
          steps:
            - { name: find, job: { script: [{ value: a }, { value: b }] } }
            - { name: each, forEach: find, job: { script: [{ read: item }], array: { maxRunning: 1 } } }
            - { name: fixed, items: [c], job: { script: [{ read: item }] } }
            - { name: sum, needs: { each: succeeded, fixed: succeeded }, job: { script: [{ read: results }] } }
      as: flow
    - { wait: $flow, expect: { state: succeeded, spec: { queue: $own } } }
    - get: $flow.sum
      expect: { result: [{ each: [[a], [b]], fixed: [[c]] }], spec: { labels: { team: red }, priority: 7 } }
    - { count: { childJobs: true }, expect: { total: 5 } }
    - { deleteMany: {}, expect: { jobIds: [$flow] } }
    - { list: { childJobs: true }, expect: [] }

- name: a failed step cancels the steps that need it, unless its failure is allowed
  actions:
    - submit:
        workflow:
          steps:
            - { name: optional, allowFailure: true, job: { script: [{ fail: broken }] } }
            - { name: load, needs: { optional: succeeded }, job: { script: [{ fail: broken }] } }
            - { name: report, needs: { load: succeeded }, job: { script: [] } }
            - { name: alert, needs: { load: failed }, job: { script: [] } }
      as: flow
    - wait: $flow
      expect:
        state: failed
        parts:
          {
            allowedFailures: 1,
            steps: [{ state: failed }, { state: failed }, { state: cancelled }, { state: succeeded }],
          }

- name: a step with always runs after its workflow was cancelled
  actions:
    - submit:
        workflow:
          steps:
            - { name: work, job: { script: [{ signal: go }] } }
            - { name: tidy, always: true, needs: { work: finished }, job: { script: [{ note: tidy }] } }
      as: flow
    - { until: $flow.work, expect: { waitReason: signal } }
    - cancel: $flow
    - { wait: $flow, expect: { state: cancelled } }
    - ran: [tidy]

- name: an array stops when too many tasks have failed
  actions:
    - { submit: { script: [{ fail: broken }], array: { size: 5, maxRunning: 1, maxFailed: 2 } }, as: array }
    - { wait: $array, expect: { state: failed, parts: { size: 5, failed: 2, cancelled: 3 } } }

- name: a handler inside nested workflows keeps its journal and its calls through a retry of the run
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
                    - name: inner
                      job:
                        workflow:
                          steps:
                            - name: order
                              job:
                                script:
                                  - step: reserve
                                  - { call: charge, job: { script: [{ note: charge }] } }
                                  - {
                                      call: ship,
                                      job: { script: [{ step: pack }, { note: ship, tries: [{ fail: closed }] }] },
                                    }
      as: flow
    - { wait: $flow, expect: { state: failed } }
    - ran: [reserve, charge, pack, ship]
    - retry: $flow
    - { wait: $flow, expect: { state: succeeded } }
    - ran: [reserve, charge, pack, ship, ship]

- name: a workflow and its steps each have their own description
  actions:
    - submit:
        description: 每晚汇总
        workflow: { steps: [{ name: load, description: 加载, job: { script: [] } }] }
      as: flow
    - { wait: $flow, expect: { spec: { description: 每晚汇总 }, parts: { steps: [{ description: 加载 }] } } }
    - { get: $flow.load, expect: { spec: { description: 加载 } } }
    - { submit: { script: [], description: "\e[2J" }, refused: { code: invalidArgument } }
