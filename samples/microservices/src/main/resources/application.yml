# Common to all services. Each also needs spring.application.name, server.port and spring.datasource.
distlock:
  initialize-schema: always         # create distlock's tables
  txn:
    services: order, stock, account # the same list everywhere
    secret: ${DISTLOCK_SECRET}
    idempotency.enabled: true       # for @Idempotent

# Replace with your service registry.
spring.cloud.discovery.client.simple.instances:
  order:
    - uri: http://127.0.0.1:8081
  stock:
    - uri: http://127.0.0.1:8082
  account:
    - uri: http://127.0.0.1:8083
