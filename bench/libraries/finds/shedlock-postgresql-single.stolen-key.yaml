# Found by redlock-chaos. It happened in 2 of 2 runs.
# npm run bench:libraries -- shedlock-postgresql-single --show bench/libraries/finds/shedlock-postgresql-single.stolen-key.yaml

name: stolen-key-1
sentence: A contender releases or extends another holder's lock.
story: |-
  c1 released or extended row of shedlock (orders) lock_until on postgres-1, where it was c2's.
  c1 and c2 were both inside row of shedlock (orders) lock_until for 305 ms: the earlier lease had ended.
  c1 got row of shedlock (orders) lock_until on postgres-1 at 5.68 s. Its lease ran to 8.57 s.
  c1 was paused from 5.74 s to 9.70 s, and its lease ended meanwhile.
  So c2 rightly got the lock at 9.64 s.
  The test data is wrong now: 1 update was lost.
stories:
  postgresql-single:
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
        trial: { phase: acquiring }
      - name: holding-stop-contender-lease-inside
        trial: { phase: holding, fault: { kind: stop-contender, contender: c1 }, lasts: lease, rival: inside }
    recovery: { grants: 1, within: 5000 }
    coverage: { faultsMeetLiveLock: false }
    expect:
      kind: violations
      required: []
      allowed: [ { check: mutual-exclusion, class: overrun }, { check: mutual-exclusion, class: undetermined }, { check: mutual-exclusion, class: expired-grant }, { check: grant } ]
      why: a fault may take the lock from its holder, and no duty may be broken
