- name: steps take their keys from a parameter and from their items
  actions:
    - submit:
        params: [{ name: account, default: own }]
        paramValues: { account: acme }
        workflow:
          steps:
            - {
                name: list,
                job: { limitKeyFrom: params.account, script: [{ value: { id: a } }, { value: { id: 7 } }] },
              }
            - { name: each, forEach: list, job: { limitKeyFrom: item.id, script: [] } }
            - { name: pages, items: [x], job: { limitKeyFrom: params.account, script: [] } }
      as: flow
    - { wait: $flow, expect: { state: succeeded } }
    - { get: $flow.list, expect: { spec: { limitKey: acme, limitKeyFrom: params.account } } }
    - { get: $flow.pages.0, expect: { spec: { limitKey: acme } } }
    - listJobs: { parent: $flow.each }
      expect: [{ spec: { limitKey: a } }, { spec: { limitKey: '7' } }]

- name: an item without a key fails, and the other items run
  actions:
    - submit:
        workflow:
          steps:
            - { name: list, job: { script: [{ value: { name: a } }, { value: { id: b } }] } }
            - { name: each, forEach: list, job: { limitKeyFrom: item.id, script: [{ note: item }] } }
      as: flow
    - { wait: $flow, expect: { state: failed } }
    - { get: $flow.each.0, expect: { state: failed, cancelReason: { contains: item.id is missing } } }
    - { get: $flow.each.1, expect: { state: succeeded } }
    - ran: [item]

- name: each run of a schedule has the key of its trigger, which must be valid
  actions:
    - setSchedule: $own
      with: { params: [{ name: account }], job: { limitKeyFrom: params.account, script: [] } }
    - { trigger: $own, with: { params: { account: '' } }, refused: { code: invalidArgument } }
    - { trigger: $own, with: { params: { account: acme } }, as: run }
    - { wait: $run, expect: { state: succeeded, spec: { limitKey: acme } } }
    - { list: { limitKey: acme }, expect: [$run] }

- name: a key that can't work is refused
  actions:
    - { field: limit_key_from, invalid: { script: [], limitKeyFrom: acme } }
    - { field: limit_key_from, invalid: { script: [], limitKeyFrom: item } }
    - { field: limit_key_from, invalid: { script: [], limitKeyFrom: params.account } }
    - field: limit_key_from
      invalid: { script: [], params: [{ name: account, default: '[1]' }], limitKeyFrom: params.account }
    - field: limit_key
      invalid: { script: [], params: [{ name: account, default: a }], limitKeyFrom: params.account, limitKey: b }
    - field: limit_key
      invalid:
        params: [{ name: account, default: a }]
        workflow: { steps: [{ name: a, job: { script: [], limitKey: params.account } }] }
    - field: limit_key
      invalid: { workflow: { steps: [{ name: a, items: [x], job: { script: [], limitKey: item } }] } }
