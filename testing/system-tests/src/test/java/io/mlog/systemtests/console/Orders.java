package io.mlog.systemtests.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.systemtests.harness.KafkaClients;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * A topic of a day's orders: order N is of customer N modulo 5,000, and the later the higher N is.
 */
final class Orders {
    static final int COUNT = 100_000;
    private static final long DAY_MS = 86_400_000;
    private static final List<String> CITIES = List.of("Lyon", "Graz", "Porto");

    private Orders() {}

    static void write(String address) {
        long beginMs = System.currentTimeMillis() - DAY_MS;
        try (var producer =
                KafkaClients.producer(address, Map.of("batch.size", 100_000, "linger.ms", 50))) {
            for (int order = 0; order < COUNT; order++) {
                double share = (double) order / COUNT;
                long atMs =
                        beginMs + (long) (DAY_MS * (share + Math.sin(4 * Math.PI * share) / 20));
                String value =
                        "{\"order\":"
                                + order
                                + ",\"total\":"
                                + order % 173
                                + ".50,\"ship\":{\"city\":\""
                                + CITIES.get(order % 3)
                                + "\",\"express\":false}}";
                var record =
                        new ProducerRecord<>(
                                "orders",
                                order % 4,
                                atMs,
                                ("customer-" + order % 5000).getBytes(UTF_8),
                                value.getBytes(UTF_8));
                record.headers().add("trace", Integer.toHexString(order).getBytes(UTF_8));
                var _ = producer.send(record);
            }
        }
    }
}
