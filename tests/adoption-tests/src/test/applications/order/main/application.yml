spring:
  application.name: order
  datasource:
    url: ${DATABASE_URL}
    username: ${DATABASE_USER}
  jpa.hibernate.ddl-auto: update
