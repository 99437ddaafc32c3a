spring:
  main.banner-mode: off
  datasource.username: postgres
  datasource.hikari.minimum-idle: 1
server:
  address: 127.0.0.1
  shutdown: immediate
logging.level.root: warn
logging.level.org.apache.dubbo.common.utils.NetUtils: error # it warns about having only loopback
distlock:
  initialize-schema: always
  txn:
    services: order, stock, account, shipping
    secret: a-secret-for-tests-of-32-bytes-or-more
    timeout: 1m
dubbo:
  application:
    name: ${spring.application.name}
    qos-enable: false
    logger: slf4j
    shutwait: 100
  consumer:
    check: false
    timeout: 3600000
