# Found by redlock-chaos. It happened in 2 of 2 runs.
# npm run bench:libraries -- redisson-single-threads --show bench/libraries/finds/redisson-single-threads.residue-still-renewed.yaml

name: still-renewed-1
sentence: It goes on renewing a key that no holder uses.
story: |-
  c1 still renewed its key 1.2 s after its release had ended.
  Nobody was granted orders for 6.8 s, though c2 wanted it and the server was up.
stories:
  single:
    options: { timeout: "20000" }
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
      - name: waking-2-cancel
        trial: { phase: waking, request: 2, fault: { kind: cancel, contender: c1, operation: acquire } }
    recovery: { grants: 1, within: 3000 }
    coverage: { faultsMeetLiveLock: false }
    expect:
      kind: violations
      required: []
      allowed: [ { check: mutual-exclusion, class: overrun }, { check: mutual-exclusion, class: undetermined }, { check: mutual-exclusion, class: expired-grant }, { check: grant } ]
      why: a fault may take the lock from its holder, and no duty may be broken
