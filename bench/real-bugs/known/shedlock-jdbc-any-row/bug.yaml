library: ShedLock
report: https://github.com/lukas-krecan/ShedLock/issues/243
bug: An acquire succeeds if the row of any other lock is free.
causes: [release:other-name, grant:no-grant]
on: postgresql-single
buggy: "4.9.2"
fixed: "4.9.3"
options:
  - --setup
  - psql -c 'CREATE TABLE shedlock (name VARCHAR(64) PRIMARY KEY, lock_until TIMESTAMP NOT NULL, locked_at TIMESTAMP NOT NULL, locked_by VARCHAR(255) NOT NULL)'
worker:
  sources: [ShedLock4Worker.java]
  package: net.javacrumbs.shedlock:shedlock-provider-jdbc-template
  with:
    org.postgresql:postgresql: "42.7.3"
    org.slf4j:slf4j-api: "1.7.36"
    org.slf4j:slf4j-simple: "1.7.36"
