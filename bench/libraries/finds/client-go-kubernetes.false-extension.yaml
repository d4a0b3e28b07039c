# Found by redlock-chaos. It happened in 2 of 2 runs.
# npm run bench:libraries -- client-go-kubernetes --show bench/libraries/finds/client-go-kubernetes.false-extension.yaml

name: false-extension-1
sentence: An extension succeeds although the lock was lost.
story: |-
  c1's extension of orders succeeded, though c2 had held it since it was granted.
  c1 and c2 were both inside orders for 12 ms: the earlier lease had ended.
  c1 got orders on kube-apiserver at 4.28 s. Its lease ran to 7.24 s.
  c1 was paused from 4.33 s to 10.89 s, and its lease ended meanwhile.
  So c2 rightly got the lock at 10.84 s.
  The test data is wrong now: 1 update was lost.
stories:
  kubernetes:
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
      - name: holding-stop-contender-lease-gone
        trial: { phase: holding, fault: { kind: stop-contender, contender: c1 }, lasts: lease, rival: gone }
    recovery: { grants: 1, within: 5000 }
    coverage: { faultsMeetLiveLock: false }
    expect:
      kind: violations
      required: []
      allowed: [ { check: mutual-exclusion, class: overrun }, { check: mutual-exclusion, class: undetermined }, { check: mutual-exclusion, class: expired-grant }, { check: grant } ]
      why: a fault may take the lock from its holder, and no duty may be broken
