spring:
  main:
    banner-mode: off
    web-application-type: none
  data:
    jpa.repositories.enabled: false
    redis.repositories.enabled: false
  datasource.hikari.minimum-idle: 1
  jpa.hibernate.ddl-auto: create-drop
  sql.init.mode: never
logging.level.root: error
# The module also has the starter for distributed transactions, which this application does not use.
distlock.txn.enabled: false
