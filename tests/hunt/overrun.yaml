# Found by redlock-chaos. It happened in 10 of 10 runs.
# npx redlock-chaos run ./overrun.yaml --lock single

name: overrun
sentence: A holder is in the critical section after its lease has ended.
story: |-
  c1 got lock:orders on redis-1 at 0.00 s. Its lease ran to 1.00 s.
  c1 stood still from 0.02 s to 1.19 s, and its lease ended meanwhile.
  So c2 rightly got the lock at 1.04 s.
  The test data is wrong now: 1 update was lost.
stories:
  single:
    options: { nodeTimeout: "300" }
    workload:
      contenders: 2
      ttl: 1000
      hold: [ 60, 120 ]
      think: [ 20, 60 ]
      retry: [ 20, 60 ]
      waiting: [ c2 ]
    steps:
      - name: stop
        when: { on: event, type: enter, by: c1 }
        detain: { gate: exit, until: done, atMost: 900 }
        inject: { kind: stop-contender, contender: c1 }
      - name: b
        let: [ c2 ]
      - name: go
        when: { on: event, type: exit, by: c2 }
        heal: [ stop ]
    recovery: { grants: 2, within: 5000 }
    coverage: { faultsMeetLiveLock: true }
    expect:
      kind: violations
      required: []
      allowed: [ { check: mutual-exclusion, class: overrun } ]
      why: a stopped holder cannot know that its lease has ended
