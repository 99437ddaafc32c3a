# The setup of the tutorial with db-scheduler and Spring Modulith, for both services of DurableWorkIT.
server.address: 127.0.0.1
spring:
  main.banner-mode: "off"
  web.error.include-message: always
  modulith.events.staleness:
    published: ${shop.stale-after}
    processing: ${shop.stale-after}
    resubmitted: ${shop.stale-after}
    check-interval: 500ms
webhooks.retry-interval: 500ms
db-scheduler:
  enabled: true
  polling-interval: 500ms
shop.excluded-packages: >-
  org.springframework.cloud, org.springframework.boot.integration, org.springframework.boot.actuate,
  org.springframework.boot.micrometer, org.springframework.boot.health, org.springframework.boot.kafka,
  org.springframework.boot.rabbitmq, org.springframework.boot.amqp, org.apache.rocketmq
logging.level.root: warn
distlock:
  initialize-schema: always
  txn:
    services: order, warehouse
    secret: a-secret-of-these-tests-and-nothing-else
    # The remaining settings change only how long the services wait.
    timeout: 5m
    participants.timeout: 5m
    completion-timeout: 1s
    log.jdbc:
      step-timeout: 2m
      ride-timeout: 2m
    recovery:
      interval: 1s
      patience: 10m
