demo:
  introduction: |
    Transfers between two databases during crashes: two local transactions lose money, a distributed transaction does not.
    It takes about a minute; Ctrl-C ends it. Starting two PostgreSQL servers and the service ...

distlock:
  txn:
    log:
      jdbc:                # decisions are kept in the database at spring.datasource, the one that is not only for savings
        initialize-schema: always
        lease: 5s          # what a dead process leaves behind is finished after so long. The default of 10s suits most services
    recovery:
      interval: 1s         # so that a demo does not wait for it
    tcc:
      initialize-schema: always
      participants:
        savings:           # @TccParticipant("savings")
          transaction-manager: savingsTransactionManager

management:
  endpoints:
    web:
      exposure:
        include: health,metrics,transactions,distlock
  endpoint:
    health:
      show-details: always
    transactions:
      access: unrestricted # POST resolves by force. This is a demo: keep the default, read-only, or protect it

server:
  port: 8080
  address: 127.0.0.1       # this is a demo: nobody else on the network needs it

spring:
  application:
    name: transfer
  datasource:
    hikari:
      maximum-pool-size: 20 # a transfer holds a connection until it is decided, and the log needs some too
  sql:
    init:
      mode: always
      schema-locations: classpath:checking-schema.sql
  main:
    banner-mode: off
    log-startup-info: false
  lifecycle:
    timeout-per-shutdown-phase: 2s # Ctrl-C does not wait for the end of a review
  mvc:
    problemdetails:
      enabled: true
  task:
    execution:
      thread-name-prefix: review-

logging:
  level:
    root: warn
    io.distlock: info
  pattern:
    console: "%d{HH:mm:ss} process ${PID:-} %-5level %msg%n"
