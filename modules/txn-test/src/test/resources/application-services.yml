# The configuration of a deployed service. Neither the driver nor the variables exist in a test.
spring:
  application.name: order
  datasource:
    url: ${ABSENT_DATABASE_URL}
    driver-class-name: org.postgresql.Driver
    username: shop
    password: ${ABSENT_PASSWORD}
distlock:
  initialize-schema: always
  txn:
    services: order, stock
    secret: ${ABSENT_SECRET}
