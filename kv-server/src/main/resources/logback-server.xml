<?xml version="1.0" encoding="UTF-8"?>
<!-- One line per event, on standard error. The flag log-level sets the level of io.raftkv. -->
<configuration>
  <conversionRule conversionWord="keyspace" class="io.raftkv.server.keyspace.KeyspaceInLog"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level %logger{0} - %msg%keyspace%n</pattern>
    </encoder>
  </appender>
  <logger name="io.raftkv" level="INFO"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
