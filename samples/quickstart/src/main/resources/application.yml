demo:
  introduction: |
    A distributed lock between two processes: 200 buyers want 100 items, with the lock and without.
    Ctrl-C ends it. Starting a Redis and the stock service ...

distlock:
  lease-time: 5s           # a dead holder blocks others for so long; a living one renews. The default of 30s suits most services
  locks:
    stock:                 # @DistributedLock(name = "stock")
      wait-time: 10s       # longer than the lease, so that waiting outlives a dead holder

management:
  endpoints:
    web:
      exposure:
        include: health,metrics,locks,distlock
  endpoint:
    health:
      show-details: always
    locks:
      access: unrestricted # DELETE releases by force. This is a demo: keep the default, read-only, or protect it

server:
  port: 8080
  address: 127.0.0.1       # this is a demo: nobody else on the network needs it

spring:
  application:
    name: quickstart
  data:
    redis:
      timeout: 2s          # not the minute that a command waits otherwise when Redis hangs
  main:
    banner-mode: off
    log-startup-info: false
  lifecycle:
    timeout-per-shutdown-phase: 2s # Ctrl-C does not wait for the end of a stocktaking
  mvc:
    problemdetails:
      enabled: true
  task:
    execution:
      thread-name-prefix: stocktaking-

logging:
  level:
    root: warn
    io.distlock.samples: info
    # health says what is wrong while Redis is away: no stack trace for each time that it is asked
    io.distlock.lock.autoconfigure.health: error
    org.springframework.boot.data.redis.health: error
  pattern:
    console: "%d{HH:mm:ss} process ${PID:-} %-5level %msg%n"
