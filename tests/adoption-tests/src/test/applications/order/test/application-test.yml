spring.datasource:
  url: jdbc:h2:mem:orders;DB_CLOSE_DELAY=-1
  username: sa
