# Found by redlock-chaos. It happened in 2 of 2 runs.
# npm run bench:libraries -- sesamecare-redlock-independent-using --show bench/libraries/finds/sesamecare-redlock-independent-using.continuity-ignored-refusal.yaml

name: ignored-refusal-1
sentence: It goes on renewing after the servers have refused.
story: |-
  c1 had lost its key. Its renewals were refused, and it sent further ones and worked on.
  c1 and c2 were both inside orders for 1.4 s: the earlier lease had ended.
  c1 got orders on all 5 nodes at 4.03 s. Its lease ran to 5.01 s.
  c1 stayed inside after its lease had ended.
  So c2 rightly got the lock at 5.78 s.
  The test data is wrong now: 1 update was lost.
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
      - name: holding-1-late-request-lease-on-5
        trial: { phase: holding, request: 1, nodes: [ redis-1, redis-2, redis-3, redis-4, redis-5 ], fault: late-request, lasts: lease }
    recovery: { grants: 1, within: 3000 }
    coverage: { faultsMeetLiveLock: false }
    expect:
      kind: violations
      required: []
      allowed: [ { check: mutual-exclusion, class: overrun }, { check: mutual-exclusion, class: undetermined }, { check: mutual-exclusion, class: expired-grant }, { check: grant } ]
      why: a fault may take the lock from its holder, and no duty may be broken
