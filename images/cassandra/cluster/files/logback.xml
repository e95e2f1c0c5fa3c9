<!-- Logs to standard output, which systemd sends to the journal. -->
<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%level [%thread] %logger{0}: %msg%n</pattern></encoder>
  </appender>
  <root level="${moult.log.level:-INFO}"><appender-ref ref="out" /></root>
</configuration>
