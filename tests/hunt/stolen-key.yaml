# Found by redlock-chaos. It happened in 10 of 10 runs, and not with the built-in lock redlock.
# npx redlock-chaos run ./stolen-key.yaml --lock redlock-plain-del

name: stolen-key
sentence: A contender releases or extends another holder's lock.
story: |-
  c2 got lock:orders on redis-2, redis-3, redis-4 and redis-5 at 1.03 s. Its lease ran to 2.01 s.
  c2's key was deleted from redis-2, redis-3, redis-4 and redis-5. c1 released the lock at that time, and may have deleted it. c3 undid a failed attempt then, too.
  c3 got the lock on all 5 nodes at 1.10 s.
  The test data is wrong now: 3 updates were lost.
stories:
  independent:
    servers: { independent: 5 }
    options: { nodeTimeout: "20000" }
    workload:
      contenders: 3
      ttl: 1000
      hold: [ 20, 40 ]
      think: [ 30, 60 ]
      retry: [ 10, 30 ]
      waiting: [ c2, c3 ]
      roles:
        c2: { hold: [ 300, 300 ] }
    steps:
      - name: lost-requests
        when: { on: event, type: enter, by: c1 }
        detain: { gate: exit, until: done, atMost: 800 }
        inject: { kind: cut, direction: upstream, nodes: all, from: c1 }
      - name: others-ask
        let: [ c2, c3 ]
      - name: heal
        when: { on: event, type: enter, by: c2 }
        atLatest: 2500
        detain: { gate: exit, until: done, atMost: 800 }
        heal: [ lost-requests ]
    recovery: { grants: 2, within: 7500 }
    coverage: { faultsMeetLiveLock: false }
    expect:
      kind: violations
      required: []
      allowed: [ { check: mutual-exclusion, class: overrun }, { check: mutual-exclusion, class: undetermined } ]
      why: a holder that is held up may outlast its lease
