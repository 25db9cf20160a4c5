package org.apache.kafka.server.logger;

/** Stands in for Kafka's, which needs Log4j and registers with JMX. */
public final class Log4jControllerRegistration {
    private Log4jControllerRegistration() {}

    public static void register() {}
}
