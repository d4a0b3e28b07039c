library: mongolock
report: https://github.com/lorehov/mongolock/pull/3
bug: The lease grows with each renewal, so a holder that dies after long work blocks the lock for long.
causes: [residue:growing-lease]
on: mongodb
buggy: "1.3.2"
fixed: "1.3.3"
controlVariants: [expire]
worker:
  sources: [mongolock_worker.py]
  package: mongolock
  with:
    pymongo: "3.13.0"
