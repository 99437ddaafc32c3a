spring:
  application.name: stock
  datasource:
    url: ${DATABASE_URL}
    username: ${DATABASE_USER}
  sql.init.mode: always
