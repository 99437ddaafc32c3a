# The setup of the tutorial with ordered messages, for each service of ReplicatedShop.
server:
  address: 127.0.0.1
  shutdown: immediate
spring:
  main.banner-mode: "off"
  kafka.producer:
    key-serializer: org.apache.kafka.common.serialization.StringSerializer
    value-serializer: org.apache.kafka.common.serialization.StringSerializer
shop.excluded-packages: >-
  org.springframework.cloud, org.springframework.modulith, org.springframework.boot.integration,
  org.springframework.boot.actuate, org.springframework.boot.micrometer, org.springframework.boot.health,
  org.springframework.boot.rabbitmq, org.springframework.boot.amqp
logging.level:
  root: warn
  kafka: "off"
  org.apache.kafka: "off"
  com.zaxxer.hikari: error
  org.apache.catalina.core: "off" # a stack trace for each call that fails in an outage
distlock:
  initialize-schema: always
  txn:
    services: order, stock, account
    secret: a-secret-of-these-tests-and-nothing-else
    messages:
      enabled: true
      retry-interval: 2s
    # The remaining settings change only how long the services wait.
    timeout: 1m
    completion-timeout: 2s
    doubt-timeout: 2s
    shutdown-timeout: 1s
    recovery:
      interval: 1s
      look-after: 1s
