demo:
  introduction: |
    Three proposers agree on a value on three Redis servers, even after one is killed. A quorum lock uses the same servers.
    Ctrl-C ends it. Starting the servers and four applications ...

distlock:
  store: quorum            # @DistributedLock and LockManager keep their locks in registers, too
  consensus:
    group: sample
    bootstrap: true        # the servers of the demo are new. In production: once, or with POST /actuator/consensus
    round-timeout: 1s      # a server that is down says so at once; one that is slow gets this long
    # without nodes the demo starts three servers; yours would stand here:
    # nodes:
    #   a.url: redis://host-a:6379
    #   b.url: redis://host-b:6379
    #   c.url: redis://host-c:6379

management:
  endpoints:
    web:
      exposure:
        include: health,metrics,consensus,locks,distlock
  endpoint:
    health:
      show-details: always
    consensus:
      access: unrestricted # POST changes the group. This is a demo: keep the default, read-only, or protect it
  health:
    redis:
      enabled: false       # the starter for locks brings a client for a Redis that nobody needs here

server:
  port: 8080
  address: 127.0.0.1       # this is a demo: nobody else on the network needs it

spring:
  application:
    name: consensus
  main:
    banner-mode: off
    log-startup-info: false

logging:
  level:
    root: warn
    io.distlock.samples: info
    io.lettuce: error      # this and the next: servers are killed on purpose
    io.distlock.lock.engine: error
    io.netty: "off"        # says so when a client is closed in the middle of a reconnection to such a server
  pattern:
    console: "%d{HH:mm:ss} %-5level %msg%n"
