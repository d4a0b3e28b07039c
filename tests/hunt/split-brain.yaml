# Found by redlock-chaos. It happened in 10 of 10 runs, and not with the built-in lock redlock.
# npx redlock-chaos run ./split-brain.yaml --lock redlock-one-vote

name: split-brain
sentence: The lock lets a second holder in while the lease of the first is running.
story: |-
  c1 got lock:orders on redis-1, redis-2, redis-3 and redis-5 at 0.01 s. Its lease ran to 0.99 s.
  c2 got the lock on redis-4 at 0.01 s.
  c2 had only 1 of 5 nodes, and that is no majority.
  The test data is wrong now: 23 updates were lost.
stories:
  independent:
    servers: { independent: 5 }
    options: { nodeTimeout: "200" }
    workload:
      contenders: 2
      ttl: 1000
      hold: [ 10, 20 ]
      think: [ 0, 2 ]
      retry: [ 0, 2 ]
    steps: []
    recovery: { grants: 60, within: 67500 }
    coverage: { faultsMeetLiveLock: false }
    expect:
      kind: violations
      required: []
      allowed: [ { check: mutual-exclusion, class: overrun }, { check: mutual-exclusion, class: undetermined } ]
      why: a holder that is held up may outlast its lease
