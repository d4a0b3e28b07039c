title: db-scheduler 16.7.1
kind: a job with a heartbeat
fix: later versions were not tested
install: >-
  mvn --batch-mode --quiet org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory=lib
  && javac -proc:none -cp 'lib/*' Reminders.java
run: --on postgresql --setup 'psql -f tables.sql' -- java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp 'lib/*:.' Reminders
