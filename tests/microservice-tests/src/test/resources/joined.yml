spring:
  main.banner-mode: off
  cloud.loadbalancer.cache.enabled: false
  cloud.discovery.reactive.enabled: false
  datasource.hikari.minimum-idle: 1
  grpc.server:
    address: 127.0.0.1
    port: 0
    enabled: false
server:
  address: 127.0.0.1
  port: 0
  shutdown: immediate
logging.level.root: warn
distlock:
  initialize-schema: always
  txn:
    services: order, stock, account
    secret: a-secret-for-tests-of-32-bytes-or-more
