# Found by redlock-chaos. It happened in 2 of 2 runs.
# npm run bench:libraries -- python-redis-lock-sentinel-renewing --show bench/libraries/finds/python-redis-lock-sentinel-renewing.continuity-abandoned-renewal.yaml

name: abandoned-renewal-1
sentence: One failed renewal ends all renewals, and its holder is not told.
story: |-
  One renewal of c1 failed. It sent no other in the next 7.8 s, so its key expired, and it worked on.
  So c2 entered at 4.56 s, while c1 was still inside.
  The test data is wrong now: 1 update was lost.
stories:
  sentinel:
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
      - name: holding-1-close-after
        trial: { phase: holding, request: 1, fault: close-after }
    recovery: { grants: 1, within: 3000 }
    coverage: { faultsMeetLiveLock: false }
    expect:
      kind: violations
      required: []
      allowed: [ { check: mutual-exclusion, class: overrun }, { check: mutual-exclusion, class: undetermined }, { check: mutual-exclusion, class: expired-grant }, { check: grant } ]
      why: a fault may take the lock from its holder, and no duty may be broken
