# Found by redlock-chaos. It happened in 2 of 2 runs.
# npm run bench:libraries -- rueidislock-single --show bench/libraries/finds/rueidislock-single.liveness-lost-wake-up.yaml

name: lost-wake-up-1
sentence: A waiter sleeps on although the lock is free.
story: |-
  The lock was free for 7.5 s without a fault, and c2 did not take the lock.
  Nobody was granted rueidislock:0:orders for 6.6 s, though c2 wanted it and the server was up.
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
    recovery: { grants: 1, within: 3000 }
    coverage: { faultsMeetLiveLock: false }
    expect:
      kind: violations
      required: []
      allowed: [ { check: mutual-exclusion, class: overrun }, { check: mutual-exclusion, class: undetermined }, { check: mutual-exclusion, class: expired-grant }, { check: grant } ]
      why: a fault may take the lock from its holder, and no duty may be broken
