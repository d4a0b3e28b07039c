library: Spring Integration
report: https://github.com/spring-projects/spring-integration/issues/8699
bug: The release checks the owner and deletes in two requests, so it can delete the next holder's key.
causes: [release:foreign-delete]
on: single
buggy: "6.1.2"
fixed: "6.1.3"
worker:
  sources: [SpringWorker.java]
  package: org.springframework.integration:spring-integration-redis
  with:
    io.lettuce:lettuce-core: "6.2.6.RELEASE"
    org.slf4j:slf4j-api: "1.7.36"
    org.slf4j:slf4j-simple: "1.7.36"
