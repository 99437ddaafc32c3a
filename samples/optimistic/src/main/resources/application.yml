demo:
  introduction: |
    Editors change one article concurrently, and retry after a conflict.
    It ends by itself. Starting a Redis ...

distlock:
  locks:
    article:               # @DistributedLock(name = "article")
      max-attempts: 1000   # these editors do nothing but conflict. The default of 10 suits those who seldom do
      backoff: 10ms
      wait-time: 60s
  redis:
    command-timeout: 20s   # the first connection included. The default of 2s suits machines that are not as busy as those that build

spring:
  application:
    name: optimistic
  datasource:
    url: jdbc:h2:mem:articles;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=60000
  main:
    banner-mode: off
    log-startup-info: false
    web-application-type: none

logging:
  level:
    root: warn
  pattern:
    console: "%d{HH:mm:ss} %-5level %msg%n"
