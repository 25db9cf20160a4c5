package io.mlog.benchmarks.embedded;

import com.sun.management.OperatingSystemMXBean;
import io.mlog.test.MlogBroker;
import io.mlog.test.MlogCluster;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/**
 * Starts brokers one after the other in this JVM, sends a record to each, and prints what the first
 * and the next ones took: {@code Starts mlog-test|mlog-test-3|spring-kafka-test}. Times are of the
 * start alone.
 */
public final class Starts {
    private static final int NEXT = 5;

    private Starts() {}

    /** A broker that runs, whoever's it is. */
    private record Running(String address, AutoCloseable broker) {}

    private record Cost(double cpuMs, double wallMs) {
        static Cost now() {
            return new Cost(
                    ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                                    .getProcessCpuTime()
                            / 1e6,
                    System.nanoTime() / 1e6);
        }

        Cost since(Cost before) {
            return new Cost(cpuMs - before.cpuMs, wallMs - before.wallMs);
        }
    }

    public static void main(String[] arguments) throws Exception {
        Callable<Running> start =
                switch (arguments[0]) {
                    case "mlog-test" -> () -> mlog(1);
                    case "mlog-test-3" -> () -> mlog(3);
                    default -> Starts::springKafka;
                };
        Cost first = startAndUse(start);
        double cpuMs = 0;
        double wallMs = 0;
        for (int i = 0; i < NEXT; i++) {
            Cost next = startAndUse(start);
            cpuMs += next.cpuMs / NEXT;
            wallMs += next.wallMs / NEXT;
        }
        System.out.printf(
                "%-18s first: CPU %5.0f ms, ready after %5.0f ms   next: CPU %4.0f ms, ready after %4.0f ms%n",
                arguments[0], first.cpuMs, first.wallMs, cpuMs, wallMs);
        // Some brokers leave threads that keep the JVM alive.
        System.exit(0);
    }

    private static Cost startAndUse(Callable<Running> start) throws Exception {
        Cost before = Cost.now();
        Running running = start.call();
        Cost cost = Cost.now().since(before);
        try (AutoCloseable broker = running.broker();
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(
                                Map.of("bootstrap.servers", running.address()),
                                new StringSerializer(),
                                new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", "two apples")).get();
        }
        return cost;
    }

    private static Running mlog(int brokers) {
        MlogCluster cluster = MlogBroker.with().topic("orders").startCluster(brokers);
        return new Running(cluster.bootstrapServers(), cluster);
    }

    private static Running springKafka() {
        EmbeddedKafkaKraftBroker broker = new EmbeddedKafkaKraftBroker(1, 1, "orders");
        broker.afterPropertiesSet();
        return new Running(broker.getBrokersAsString(), broker::destroy);
    }
}
