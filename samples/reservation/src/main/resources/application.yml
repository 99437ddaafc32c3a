demo:
  introduction: |
    Seats in Redis and money in a database: a booking holds both, then takes both or neither.
    It ends by itself. Starting a Redis and a PostgreSQL ...

distlock:
  txn:
    log:
      type: jdbc           # decisions commit together with the payments
      jdbc:
        initialize-schema: always
        lease: 5s          # what a dead process leaves behind is finished after so long. The default of 10s suits most services
    recovery:
      interval: 1s         # so that a demo does not wait for it
    tcc:
      initialize-schema: always # the row of each hold, beside the payments

spring:
  application:
    name: reservation
  datasource:
    hikari:
      maximum-pool-size: 20 # a booking holds a connection until it is decided, its row and the log need others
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
