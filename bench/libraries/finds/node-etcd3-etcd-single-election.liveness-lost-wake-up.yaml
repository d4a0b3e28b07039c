# npm run bench:libraries -- node-etcd3-etcd-single-election --show bench/libraries/finds/node-etcd3-etcd-single-election.liveness-lost-wake-up.yaml

name: lost-wake-up-1
sentence: A waiter sleeps on although the lock is free.
story: The reply to c1's transaction is lost, and c2 resigns before c1 sends it again. c1 then waits for its own key.
stories:
  etcd-single:
    workload:
      contenders: 2
      ttl: 3000
      hold: [ 0, 0 ]
      think: [ 0, 0 ]
      retry: [ 40, 60 ]
      waiting: [ c1, c2 ]
    steps:
      - name: warm-up
        when: { on: previous }
        trial: { phase: holding }
      - name: waiting-2-close-after-gone
        trial: { phase: waiting, request: 2, fault: close-after, rival: gone }
    recovery: { grants: 1, within: 3000 }
    coverage: { faultsMeetLiveLock: false }
    expect:
      kind: violations
      required: []
      allowed: [ { check: mutual-exclusion, class: overrun }, { check: mutual-exclusion, class: undetermined }, { check: mutual-exclusion, class: expired-grant }, { check: grant } ]
      why: a fault may take the lock from its holder, and no duty may be broken
