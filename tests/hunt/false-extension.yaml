# Found by redlock-chaos. It happened in 9 of 10 runs, and not with the built-in lock single.
# npx redlock-chaos run ./false-extension.yaml --on single --lock ./retaking.mjs

name: false-extension
sentence: An extension succeeds although the lock was lost.
story: |-
  c1's extension of orders succeeded, though c2 had held it since it was granted.
  c1 and c2 were both inside orders for 33 ms: the earlier lease had ended.
  c1 got orders on redis-1 at 0.00 s, and had extended its lease to 1.26 s.
  c1 stood still from 0.26 s to 1.30 s, and its lease ended meanwhile.
  So c2 rightly got the lock at 1.27 s.
  The test data is wrong now: 1 update was lost.
stories:
  single:
    workload:
      contenders: 2
      ttl: 1000
      hold: [ 20, 40 ]
      think: [ 30, 60 ]
      retry: [ 10, 30 ]
      roles:
        c1: { hold: [ 2000, 2000 ], attempts: 1, extend: { every: 250, onRefusal: leave } }
        c2: { think: [ 1000, 1000 ] }
      waiting: [ c2 ]
    steps:
      - name: stop
        when: { on: event, type: ok, f: extend, by: c1 }
        limit: 10000
        inject: { kind: stop-contender, contender: c1 }
      - name: others-ask
        limit: 10000
        let: [ c2 ]
      - name: heal
        when: { on: event, type: exit, by: c2 }
        atLatest: 2500
        limit: 10000
        heal: [ stop ]
    recovery: { grants: 2, within: 7500 }
    coverage: { faultsMeetLiveLock: false }
    expect:
      kind: violations
      required: []
      allowed: [ { check: mutual-exclusion, class: overrun }, { check: mutual-exclusion, class: undetermined }, { check: mutual-exclusion, class: expired-grant }, { check: grant } ]
      why: a holder that is held up may outlast its lease
