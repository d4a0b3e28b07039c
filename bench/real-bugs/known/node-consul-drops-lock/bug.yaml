library: node-consul
report: https://github.com/silas/node-consul/issues/54
bug: A holder gives up its lock without a fault when a blocking query outlasts the TTL of its session.
causes: [continuity:needless-loss, continuity:early-release]
on: consul-single
buggy: "0.40.0"
controlVariants: [short-wait]
worker:
  sources: [consul.mjs]
  package: consul
