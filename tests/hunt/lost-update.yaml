# Found by redlock-chaos. It happened in 10 of 10 runs, and not with the built-in lock postgres-session.
# npx redlock-chaos run ./lost-update.yaml --lock postgres-version-unchecked

name: lost-update
sentence: An update of the protected data is lost.
story: |-
  c1 overwrote c2's update of lock:orders with stale data.
  c2 overwrote c1's update of lock:orders with stale data.
stories:
  postgresql-single:
    workload:
      contenders: 2
      ttl: 3000
      hold: [ 10, 40 ]
      think: [ 5, 20 ]
      retry: [ 5, 20 ]
    steps: []
    recovery: { grants: 25, within: 30000 }
    coverage: { faultsMeetLiveLock: false }
    expect:
      kind: violations
      required: []
      allowed: []
      why: whoever reads and writes it has it alone until then
