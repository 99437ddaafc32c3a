# Added to each service that the demo starts.
server.address: 127.0.0.1
spring.cloud.loadbalancer.cache.enabled: false # the addresses are static
spring.main:
  banner-mode: off
  sources: io.distlock.samples.microservices.demo.CrashController
logging:
  level.root: warn
  pattern.console: "%d{HH:mm:ss} %-9([${spring.application.name}]) %-5level %msg%n"
