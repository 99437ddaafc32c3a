# One service with joined connections and ordered messages.
spring:
  application.name: wallets
  main.web-application-type: none
  datasource.username: postgres
  datasource.hikari.maximum-pool-size: 6
shop.excluded-packages: >-
  org.springframework.cloud, org.springframework.boot.integration, org.springframework.boot.actuate,
  org.springframework.boot.micrometer, org.springframework.boot.health
distlock.txn:
  services: wallets
  xa.enabled: false
  http.enabled: false
