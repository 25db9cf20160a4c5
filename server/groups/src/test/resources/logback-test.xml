<configuration>
  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern></encoder>
  </appender>
  <!-- Kafka's coordinator tells of every refused write; the tests that refuse them look at what it answers. -->
  <logger name="org.apache.kafka" level="OFF"/>
  <root level="WARN"><appender-ref ref="OUT"/></root>
</configuration>
