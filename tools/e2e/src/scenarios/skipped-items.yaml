- name: items keep their indexes after an allowed failure, and a collecting step gets no gaps
  actions:
    - submit:
        workflow:
          steps:
            - name: render
              allowFailure: true
              job:
                {
                  array: { size: 3, maxRunning: 1 },
                  script: [{ note: page, tries: [{ fail: bug }] }, { read: arrayIndex }],
                }
            - { name: send, forEach: render, job: { script: [{ read: arrayIndex }] } }
            - { name: check, forEach: send, allowFailure: true, job: { script: [{ read: item }, { read: results }] } }
            - { name: total, needs: { check: succeeded }, job: { script: [{ read: results }] } }
      as: flow
    - wait: $flow
      expect: { state: succeeded, parts: { allowedFailures: 1 } }
    - get: $flow.send
      expect: { parts: { size: 3, succeeded: 2, skipped: 1, allowedFailures: 0 } }
    - listJobs: { parent: $flow.send }
      expect: [{ part: '1' }, { part: '2' }]
    - get: $flow.check.0
      expect: { state: cancelled, skipped: true, cancelReason: { contains: no result } }
    - get: $flow.check.2
      expect: { result: ['[2]', { render: [null, [page, 1], [page, 2]], send: [null, [1], [2]] }] }
    - get: $flow.total
      expect:
        result:
          - send: [[1], [2]]
            check.outcomes: [{ state: skipped, item: null }, { state: succeeded }, { state: succeeded }]
