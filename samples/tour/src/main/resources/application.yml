spring:
  application:
    name: tour
  data:
    redis:
      # Redis is at localhost:6379 unless you set host and port. It holds prepared branches, which must survive a crash,
      # so the application starts only with "appendonly yes", "appendfsync always" and "maxmemory-policy noeviction".
      # Without this timeout, Spring Boot's own indicator blocks /actuator/health for 60 s while Redis is down.
      timeout: 2s
  mvc:
    problemdetails:
      enabled: true   # a busy lock or a rollback responds with 409, and an unavailable store with 503

distlock:
  store: redis   # for locks that name no store; with a connect string, the default would be ZooKeeper
  zookeeper:
    connect-string: localhost:2181
    # In production, set auth.credentials here and for the log, or any client can change the nodes.
  txn:
    log:
      type: zookeeper   # commit decisions are recorded here, so that any instance can finish a transaction
      zookeeper:
        connect-string: ${distlock.zookeeper.connect-string}   # the log has its own client and settings

resilience4j:
  circuitbreaker:
    instances:
      distlock-redis:   # distlock passes the calls of each lock store through the breaker distlock-<store>
        sliding-window-size: 10
        minimum-number-of-calls: 10
        failure-rate-threshold: 50
        wait-duration-in-open-state: 1s   # the default of 60 s would prolong every outage
        permitted-number-of-calls-in-half-open-state: 3

management:
  endpoints:
    web:
      exposure:
        include: health,metrics,locks,transactions,circuitbreakers,distlock   # distlock is the console
  endpoint:
    health:
      show-details: always

server:
  address: 127.0.0.1   # add Spring Security before you accept other hosts: the endpoints reveal keys and holders
