library: Consul's Go API
report: https://github.com/hashicorp/consul/issues/18271
bug: A holder that is cut off gets no signal.
causes: [no-lost-signal]
on: consul-single
buggy: "v1.34.5"
worker:
  sources: [consul.go]
  package: github.com/hashicorp/consul/api
