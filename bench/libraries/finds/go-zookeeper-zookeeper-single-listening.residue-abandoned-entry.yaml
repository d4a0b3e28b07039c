# Found by redlock-chaos. It happened in 2 of 2 runs.
# npm run bench:libraries -- go-zookeeper-zookeeper-single-listening --show bench/libraries/finds/go-zookeeper-zookeeper-single-listening.residue-abandoned-entry.yaml

name: abandoned-entry-1
sentence: It leaves an entry behind that its session keeps alive.
story: |-
  c1 left its entry in /orders behind, and its session keeps that alive. It kept c1 out for 19 s, while nobody held the lock and no fault was on.
  The lock did not work again: 0 of 1 grants within 5000 ms after everything was healed.
stories:
  zookeeper-single:
    workload:
      contenders: 3
      ttl: 3000
      hold: [ 0, 0 ]
      think: [ 0, 0 ]
      retry: [ 40, 60 ]
      waiting: [ c1, c2, c3 ]
    steps:
      - name: warm-up
        when: { on: previous }
        trial: { phase: holding }
      - name: acquiring-2-close-after
        trial: { phase: acquiring, request: 2, fault: close-after }
    recovery: { grants: 1, within: 5000 }
    coverage: { faultsMeetLiveLock: false }
    expect:
      kind: violations
      required: []
      allowed: [ { check: mutual-exclusion, class: overrun }, { check: mutual-exclusion, class: undetermined }, { check: mutual-exclusion, class: expired-grant }, { check: grant } ]
      why: a fault may take the lock from its holder, and no duty may be broken
