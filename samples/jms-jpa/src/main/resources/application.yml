demo:
  introduction: |
    An order in a database and a message to the warehouse, in one transaction and in two.
    Ctrl-C ends it. Starting a PostgreSQL, a broker and the service ...

distlock:
  txn:
    xa:
      enabled: true        # the DataSource and the ConnectionFactory of Spring Boot take part in transactions
    log:
      type: jdbc           # decisions are kept in the database of the orders, whose own part carries them
      jdbc:
        initialize-schema: always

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
    name: orders           # part of the names by which prepared work is found again: keep it
  artemis:
    mode: embedded         # a broker in this process; of a real one spring.artemis.broker-url
    embedded:
      persistent: false
  jpa:
    hibernate:
      ddl-auto: create
    open-in-view: false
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
