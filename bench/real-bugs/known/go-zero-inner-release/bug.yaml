library: go-zero
report: https://github.com/zeromicro/go-zero/issues/1338
bug: The lock does not count nested holds, so the first release frees it.
causes: [continuity:inner-release, continuity:early-release]
on: single
buggy: "v1.2.4"
fixed: "v1.2.5"
options: [--reentrant]
worker:
  sources: [go-zero.go]
  package: github.com/tal-tech/go-zero
