jobs:
  report:
    cron: "*/2 * * * * *"  # every 2 seconds; a real job has a minute or an hour between its ticks
    min-hold: 1400ms       # longer than clocks and schedulers are apart, shorter than the time between two ticks
  import:
    delay: 500ms

demo:
  introduction: |
    A scheduled job runs once per trigger across three processes, and a killed leader is replaced.
    Ctrl-C ends it. Starting a Redis and the first process ...

distlock:
  lease-time: 5s           # a dead holder blocks others for so long; a living one renews. The default of 30s suits most services
  leader:
    importer:              # one process leads: LeadershipGrantedEvent and LeadershipRevokedEvent
      lease-time: 3s       # after the death of the leader another process leads so much later

management:
  endpoints:
    web:
      exposure:
        include: health,metrics,locks,scheduledtasks,distlock
  endpoint:
    health:
      show-details: always

server:
  port: 8080
  address: 127.0.0.1       # this is a demo: nobody else on the network needs it

spring:
  application:
    name: jobs
  data:
    redis:
      timeout: 2s          # not the minute that a command waits otherwise when Redis hangs
  main:
    banner-mode: off
    log-startup-info: false
  task:
    scheduling:
      pool:
        size: 3            # a job that takes long must not delay the others

logging:
  level:
    root: warn
  pattern:
    console: "%d{HH:mm:ss} process ${PID:-} %-5level %msg%n"
