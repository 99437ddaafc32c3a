# Added to the configuration of both applications.
server:
  address: 127.0.0.1
  tomcat: {connection-timeout: 1h, max-keep-alive-requests: -1}
logging:
  pattern.console: "%p %c: %m%n"
management:
  endpoints.web.exposure.include: health, locks, transactions, distlock
  endpoint.health.show-details: always
  health.diskspace.enabled: false
spring:
  sql.init.mode: never
  data.redis:
    host: 127.0.0.1
    connect-timeout: 2m
  jpa:
    hibernate.ddl-auto: none
    properties:
      hibernate.cache.region.factory_class: jcache
      hibernate.javax.cache.missing_cache_strategy: create
distlock:
  initialize-schema: always
  txn:
    idempotency.enabled: true
    messages.enabled: true
---
# Nothing may depend on the speed of the machine: no timeout expires, and no renewal, retry or recovery pass overtakes a request.
# The training run waits for no server, so it keeps the default times.
spring.config.activate.on-profile: "!training"
distlock:
  lease-time: 1h
  wait-time: 2m
  redis.command-timeout: 2m
  jdbc.command-timeout: 2m
  txn:
    timeout: 5m
    completion-timeout: 2m
    participants: {timeout: 2m, parallel-from: 1h}
    recovery: {interval: 1h, look-after: 1h, patience: 2h}
    log.jdbc: {lease: 1h, step-timeout: 2m, ride-timeout: 1m, lock-timeout: 1m}
    tcc.statement-timeout: 2m
    messages.retry-interval: 10m
---
distlock.txn:
  services: order, stock
  secret: a-secret-for-tests-of-32-bytes-or-more
---
spring:
  config.activate.on-profile: "!mariadb"
  autoconfigure.exclude: com.alibaba.druid.spring.boot4.autoconfigure.DruidDataSourceAutoConfigure
---
spring.config.activate.on-profile: jta
distlock.txn.xa.enabled: true
---
# The training run for class data sharing is part of an image build, which has no database.
spring:
  config.activate.on-profile: training
  flyway.enabled: false
  jpa.properties.hibernate.boot.allow_jdbc_metadata_access: false
distlock:
  initialize-schema: never
  txn.xa.startup-checks: false
