# Hides the application's file of the same name.
spring.datasource:
  url: jdbc:h2:mem:stock;DB_CLOSE_DELAY=-1
  username: sa
