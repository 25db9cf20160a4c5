package kafka.server;

import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.network.ListenerName;

/** Stands in for Kafka's settings: the three that the sender of markers reads. */
public final class KafkaConfig extends AbstractConfig {
    public KafkaConfig() {
        super(new ConfigDef(), Map.of(), false);
    }

    public int brokerId() {
        return 0;
    }

    public int requestTimeoutMs() {
        return 30_000;
    }

    public ListenerName interBrokerListenerName() {
        return new ListenerName("PLAINTEXT");
    }
}
