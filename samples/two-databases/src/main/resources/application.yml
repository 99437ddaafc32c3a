demo:
  introduction: |
    Orders in one database, invoices in another, and a process that dies between the two commits.
    It ends by itself. Starting a PostgreSQL with both databases ...

distlock:
  txn:
    xa:
      enabled: true        # every DataSource bean takes part, also under @Transactional
    log:
      type: jdbc           # decisions are kept in the database at spring.datasource, whose own commit carries them
      jdbc:
        initialize-schema: always
        lease: 5s          # what a dead process leaves behind is finished after so long. The default of 10s suits most services
    recovery:
      interval: 1s         # so that a demo does not wait for it

spring:
  application:
    name: two-databases    # part of the names by which prepared work is found again: keep it
  main:
    banner-mode: off
    log-startup-info: false
    web-application-type: none
  sql:
    init:
      mode: always

logging:
  level:
    root: warn
  pattern:
    console: "%d{HH:mm:ss} process ${PID:-} %-5level %msg%n"
