title: ShedLock 6.10.0, Spring Boot 3.5.16
kind: a job with a lock
install: mvn --batch-mode --quiet package -DskipTests
run: >-
  --on postgresql
  --setup 'psql -c "create table shedlock (name text primary key, lock_until timestamp, locked_at timestamp, locked_by text)"'
  -- java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -jar target/billing-1.jar
