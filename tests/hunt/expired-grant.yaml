# Found by redlock-chaos. It happened in 10 of 10 runs, and not with the built-in lock redlock.
# npx redlock-chaos run ./expired-grant.yaml --lock redlock-unchecked

name: expired-grant
sentence: The lock is granted when its lease is already over.
story: |-
  c2 got lock:orders on all 5 nodes at 1.01 s. Its lease ran to 2.01 s.
  c1 asked for lock:orders at 0.00 s, and was told yes at 1.11 s: its lease had ended at 1.00 s.
  The test data is wrong now: 1 update was lost.
stories:
  independent:
    servers: { independent: 5 }
    options: { nodeTimeout: "20000" }
    workload:
      contenders: 2
      ttl: 1000
      hold: [ 20, 40 ]
      think: [ 30, 60 ]
      retry: [ 10, 30 ]
      waiting: [ c1, c2 ]
    steps:
      - name: late-replies
        when: { on: previous }
        inject: { kind: hold-replies, nodes: [ redis-5 ], from: c1 }
      - name: victim-asks
        let: [ c1 ]
      - name: others-ask
        when: { on: previous, plus: 100 }
        let: [ c2 ]
      - name: heal
        when: { on: event, type: enter, by: c2 }
        atLatest: 2500
        detain: { gate: exit, until: done, atMost: 800 }
        heal: [ late-replies ]
    recovery: { grants: 2, within: 7500 }
    coverage: { faultsMeetLiveLock: false }
    expect:
      kind: violations
      required: []
      allowed: [ { check: mutual-exclusion, class: overrun }, { check: mutual-exclusion, class: undetermined } ]
      why: a holder that is held up may outlast its lease
