library: mongo-leader
report: https://github.com/andrewmolyuk/mongo-leader/commit/4e783c6
bug: A new candidate drops the collection with the leader's record, and is elected at once.
causes: [release:foreign-delete, mutual-exclusion:split-brain, mutual-exclusion:undetermined]
on: mongodb
buggy: "0.0.15"
fixed: "1.6.7"
# The fix came with 1.0.95. This control is weak: its renewals do not prolong the record.
options: [--leader]
worker:
  sources: [mongo-leader.mjs]
  package: mongo-leader
  with:
    mongodb: "3.7.4"
