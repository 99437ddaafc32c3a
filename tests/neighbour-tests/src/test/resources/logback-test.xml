<?xml version="1.0" encoding="UTF-8"?>
<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{1} %msg%n</pattern>
    </encoder>
  </appender>
  <!-- servers that are killed on purpose complain at length -->
  <logger name="org.apache.zookeeper" level="OFF"/>
  <logger name="org.apache.curator" level="OFF"/>
  <logger name="org.apache.activemq" level="OFF"/>
  <!-- what is broken on purpose complains, too -->
  <logger name="io.distlock.txn" level="OFF"/>
  <logger name="org.springframework.context" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
