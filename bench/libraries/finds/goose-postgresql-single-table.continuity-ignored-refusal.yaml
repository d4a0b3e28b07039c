# Found by redlock-chaos. It happened in 1 of 1 run.
# npm run bench:libraries -- goose-postgresql-single-table --show bench/libraries/finds/goose-postgresql-single-table.continuity-ignored-refusal.yaml

name: ignored-refusal-1
sentence: It goes on renewing after the servers have refused.
story: |-
  c1 had lost its key. Its renewals were refused, and it sent further ones and worked on.
  c1 and c2 were both inside row of goose_lock (4097083626) lease_expires_at for 2.4 s: the earlier lease had ended.
  c1 got row of goose_lock (4097083626) lease_expires_at on postgres-1 at 3.31 s. Its lease ran to 6.24 s.
  c1 was paused from 3.47 s to 7.59 s, and its lease ended meanwhile.
  So c2 rightly got the lock at 7.57 s.
  The test data is wrong now: 3 updates were lost.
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
        trial: { phase: holding }
      - name: holding-stop-contender-lease-inside
        trial: { phase: holding, fault: { kind: stop-contender, contender: c1 }, lasts: lease, rival: inside }
    recovery: { grants: 1, within: 5000 }
    coverage: { faultsMeetLiveLock: false }
    expect:
      kind: violations
      required: []
      allowed: [ { check: mutual-exclusion, class: overrun }, { check: mutual-exclusion, class: undetermined }, { check: mutual-exclusion, class: expired-grant }, { check: grant } ]
      why: a fault may take the lock from its holder, and no duty may be broken
