demo:
  introduction: |
    A Spring Boot shop records a sale and a service without Spring awards points, in one transaction.
    Ctrl-C ends it. Starting a PostgreSQL and the two services ...

distlock:
  txn:
    log:
      type: jdbc
      scope: service       # only the shop connects to its log; the points service queries it over HTTP
      jdbc:
        initialize-schema: always
    http:
      enabled: true        # secret and targets.points.url are set by the demo

management:
  endpoints:
    web:
      exposure:
        include: health,transactions,distlock

server:
  port: 8080
  address: 127.0.0.1       # this is a demo: nobody else on the network needs it

spring:
  application:
    name: shop
  main:
    banner-mode: off
    log-startup-info: false
  mvc:
    problemdetails:
      enabled: true

logging:
  level:
    root: warn
    io.distlock: info
  pattern:
    console: "%d{HH:mm:ss} %-5level %msg%n"
