- name: a published value outlasts waits, a restart and the job's end, and only a fresh retry removes it
  actions:
    - submit:
        script:
          - publish: empty
          - signal: add
          - publish: [tea]
          - restart: [{ signal: pay }, { publish: paid }]
      as: cart
    - until: $cart
      expect: { journal: { waitsFor: add, published: { value: '"empty"' } } }
    - signal: $cart.add
    - until: $cart
      expect: { journal: { waitsFor: pay, published: { value: '["tea"]' } } }
    - signal: $cart.pay
    - wait: $cart
      expect: { state: succeeded, published: paid }
    - { retry: $cart, with: { fresh: true } }
    - until: $cart
      expect: { journal: { waitsFor: pay, published: null } }

- name: a replay that fails doesn't move the published value backwards
  actions:
    - submit:
        script:
          - publish: new
          - { deployed: bug, do: [{ fail: bug }] }
          - step: pack
          - publish: packed
          - signal: ship
      as: order
    - until: $order
      expect: { waitReason: signal }
    - resume: bug
    - signal: $order.ship
    - wait: $order
      expect: { state: failed, published: packed }

- name: a job in the mode atMostOnce publishes before it fails, and a secret payload hides the value
  actions:
    - submitMany:
        - { mode: atMostOnce, script: [{ publish: charging }, { fail: declined }] }
        - { handler: { secretPayload: true }, script: [{ publish: card }] }
      as: [once, secret]
    - wait: $once
      expect: { state: failed, published: charging }
    - wait: $secret
      expect: { state: succeeded, published: null, journal: { published: { value: '' } } }
