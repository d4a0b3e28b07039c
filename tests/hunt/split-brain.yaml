# Found by redlock-chaos. It happened in 3 of 3 runs.
# npx redlock-chaos run ./split-brain.yaml --lock postgres-row-autocommit

name: split-brain
sentence: The lock lets a second holder in while the lease of the first is running.
story: |-
  c1 got lock:orders on postgres-1 at 0.01 s.
  c1's key disappeared from postgres-1. The history does not show why.
  c2 got the lock on postgres-1 at 0.03 s.
  The test data is wrong now: 2 updates were lost.
stories:
  postgresql-single:
    workload:
      contenders: 2
      ttl: 3000
      hold: [ 20, 40 ]
      think: [ 30, 60 ]
      retry: [ 10, 30 ]
      roles:
        c1: { hold: [ 1800, 1800 ] }
        c2: { think: [ 900, 900 ] }
      waiting: [ c2 ]
    steps:
      - name: others-ask
        when: { on: event, type: enter, by: c1 }
        detain: { gate: exit, until: done, atMost: 2400 }
        let: [ c2 ]
    recovery: { grants: 2, within: 15500 }
    coverage: { faultsMeetLiveLock: false }
    expect:
      kind: violations
      required: []
      allowed: [ { check: mutual-exclusion, class: overrun }, { check: mutual-exclusion, class: undetermined }, { check: mutual-exclusion, class: expired-grant }, { check: grant } ]
      why: a holder that is held up may outlast its lease
