distlock:
  store: jdbc
  initialize-schema: always
  diagnostics.ignore: txn.nothing-to-coordinate   # it has only one database
spring.main.banner-mode: "off"
logging.level.root: warn
