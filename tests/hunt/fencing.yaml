# Found by redlock-chaos. It happened in 10 of 10 runs.
# npx redlock-chaos run ./fencing.yaml --lock single-same-token

name: fencing
sentence: A fencing token is not higher than an earlier one.
story: |-
  c1 and c1 were both given the fencing token 1 of lock:orders.
  c1 and c2 were both given the fencing token 1 of lock:orders.
  c2 and c1 were both given the fencing token 1 of lock:orders.
stories:
  single:
    workload:
      contenders: 2
      ttl: 1000
      fenced: true
      hold: [ 10, 20 ]
      think: [ 0, 2 ]
      retry: [ 0, 2 ]
    steps: []
    recovery: { grants: 60, within: 65000 }
    coverage: { faultsMeetLiveLock: true }
    expect:
      kind: violations
      required: []
      allowed: [ { check: mutual-exclusion, class: overrun } ]
      why: a token does not keep a second holder out; it keeps the first from writing
