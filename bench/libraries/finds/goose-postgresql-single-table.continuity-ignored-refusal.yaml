# Found by redlock-chaos. It happened in 2 of 2 runs.
# npm run bench:libraries -- goose-postgresql-single-table --show bench/libraries/finds/goose-postgresql-single-table.continuity-ignored-refusal.yaml

name: ignored-refusal-1
sentence: It goes on renewing after the servers have refused.
story: |-
  c1 had lost its key. Its renewals were refused, and it sent further ones and worked on.
  c1 and c2 were both inside row of goose_lock (4097083626) lease_expires_at for 2.8 s: both leases were running.
  c1 got row of goose_lock (4097083626) lease_expires_at on postgres-1 at 5.42 s. Its lease ran to 8.39 s.
  The test kept c1 inside, as long work would.
  The clock of postgres-1 jumped at 6.14 s, and there c1's lease was over.
  c2 got the lock on postgres-1 at 6.29 s.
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
        trial: { phase: holding }
      - name: holding-step-clock-1
        trial: { phase: holding, fault: { kind: step-clock, nodes: all, by: 3000 }, lasts: 1 }
    recovery: { grants: 1, within: 5000 }
    coverage: { faultsMeetLiveLock: false }
    expect:
      kind: violations
      required: []
      allowed: [ { check: mutual-exclusion, class: overrun }, { check: mutual-exclusion, class: undetermined }, { check: mutual-exclusion, class: expired-grant }, { check: grant }, { check: mutual-exclusion, class: split-brain } ]
      why: a fault may take the lock from its holder, and no duty may be broken
