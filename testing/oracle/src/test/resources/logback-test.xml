<configuration>
  <!-- Kafka's coordinator warns of most requests that it refuses. -->
  <root level="ERROR"><appender-ref ref="console"/></root>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%level %logger{0} %msg%n</pattern></encoder>
  </appender>
</configuration>
