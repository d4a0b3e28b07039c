name: woken-leader
sentence: A leader stands still until another leads, and then works on until it is told to stop.
stories:
  kubernetes:
    workload:
      contenders: 2
      ttl: 15000
      waiting: [c2]
      roles:
        c1: { attempts: 1, hold: [60000, 60000] }
    steps:
      - { name: leads, when: { on: event, type: enter, by: c1 }, let: [] }
      - name: stop
        # Between two renewals. A leader that is paused during one gives up as soon as it wakes.
        when: { on: previous, plus: 1000 }
        inject: { kind: stop-contender, contender: c1 }
      - { name: rival, let: [c2] }
      - name: wake
        when: { on: event, type: enter, by: c2 }
        limit: 30000
        detain: { gate: exit, until: exit of c1, atMost: 15000 }
        heal: [stop]
    recovery: { grants: 1, within: 60000 }
    expect: violated:mutual-exclusion:overrun
