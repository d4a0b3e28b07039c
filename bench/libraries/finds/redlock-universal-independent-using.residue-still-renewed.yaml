# Found by redlock-chaos. It happened in 2 of 2 runs.
# npm run bench:libraries -- redlock-universal-independent-using --show bench/libraries/finds/redlock-universal-independent-using.residue-still-renewed.yaml

name: still-renewed-1
sentence: It goes on renewing a key that no holder uses.
story: |-
  c1 still renewed its key 1.2 s after its release had ended.
  The lock did not work again: 0 of 1 grants within 3000 ms after everything was healed.
stories:
  independent:
    servers: { independent: 5 }
    options: { nodeTimeout: "20000" }
    workload:
      contenders: 2
      ttl: 1000
      hold: [ 0, 0 ]
      think: [ 0, 0 ]
      retry: [ 40, 60 ]
      waiting: [ c1, c2 ]
    steps:
      - name: warm-up
        when: { on: previous }
        trial: { phase: holding }
      - name: releasing-3-readonly-on-5
        trial: { phase: releasing, request: 3, nodes: [ redis-1, redis-2, redis-3, redis-4, redis-5 ], fault: READONLY }
    recovery: { grants: 1, within: 3000 }
    coverage: { faultsMeetLiveLock: false }
    expect:
      kind: violations
      required: []
      allowed: [ { check: mutual-exclusion, class: overrun }, { check: mutual-exclusion, class: undetermined }, { check: mutual-exclusion, class: expired-grant }, { check: grant } ]
      why: a fault may take the lock from its holder, and no duty may be broken
