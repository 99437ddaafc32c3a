server.address: 127.0.0.1
spring:
  main.banner-mode: "off"
  datasource.hikari:
    maximum-pool-size: 60
    minimum-idle: 1
  autoconfigure.exclude: ${shop.excluded:org.springframework.modulith.events.config.EventPublicationAutoConfiguration,org.springframework.modulith.events.jdbc.JdbcEventPublicationAutoConfiguration}
  kafka: # Spring Cloud Stream is on the class path, and changes the defaults
    producer:
      key-serializer: org.apache.kafka.common.serialization.StringSerializer
      value-serializer: org.apache.kafka.common.serialization.StringSerializer
    consumer:
      key-deserializer: org.apache.kafka.common.serialization.StringDeserializer
      value-deserializer: org.apache.kafka.common.serialization.StringDeserializer
shop.excluded-packages: org.springframework.cloud, org.springframework.boot.integration
logging.level:
  root: warn
  kafka: "off"
  org.apache.kafka: "off"
  org.apache.rocketmq.spring.autoconfigure: error # it warns where no name server is set
management:
  endpoints.web.exposure.include: transactions, metrics
  endpoint.transactions.access: unrestricted
  tracing.sampling.probability: 1
distlock:
  initialize-schema: always
  txn:
    timeout: 5m
    participants.timeout: 5m
    recovery.patience: 10m
    log.scope: service
    xa.enabled: true
    idempotency.enabled: true
    messages:
      enabled: true
      retry-interval: 1s
    http:
      enabled: true
      secret: a-secret-of-these-tests-and-nothing-else
      services: order, warehouse
