package io.mlog.systemtests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Brokers are restarted one by one, as for an upgrade, and groups hardly notice. */
@Tag("scaled")
class RollingRestartTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** A handover takes one or two seconds on an idle machine. A request times out after 30 s. */
    private static final long MOST_MS = Scale.of(25_000, 10_000);

    @TempDir private Path folder;

    @Test
    @Timeout(480)
    void groupsOfBothProtocolsGoOnCommitting() throws Exception {
        try (TestCluster cluster = TestCluster.in(folder, 3)) {
            cluster.start();
            try (Admin admin = KafkaClients.admin(cluster.addresses())) {
                admin.createTopics(List.of(new NewTopic("orders", 1, (short) 3))).all().get();
            }
            try (Committer classic = new Committer(cluster.addresses(), Protocol.CLASSIC);
                    Committer kip848 = new Committer(cluster.addresses(), Protocol.KIP_848)) {
                for (int node = 1; node <= cluster.size(); node++) {
                    TestBroker broker = cluster.node(node);
                    Await.until(
                            LIMIT,
                            "the others to do without node " + node,
                            () -> broker.http("/safe-to-stop").statusCode() == 200);
                    broker.stop();
                    broker.start();
                }
                classic.awaitNext();
                kip848.awaitNext();
                System.out.printf(
                        "longest without a commit: classic %d ms, KIP-848 %d ms%n",
                        classic.longestMs(), kip848.longestMs());
                assertThat(classic.longestMs()).isLessThan(MOST_MS);
                assertThat(kip848.longestMs()).isLessThan(MOST_MS);
            }
        }
    }

    /** A member that commits ten times a second, and how long it could not. */
    private static final class Committer implements AutoCloseable {
        private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

        private final KafkaConsumer<byte[], byte[]> consumer;
        private final Thread thread;
        private volatile boolean ended;
        private volatile long last;
        private volatile long longestNanos;

        Committer(String addresses, Protocol protocol) {
            Map<String, Object> settings = new HashMap<>(protocol.settings());
            settings.put("group.id", protocol.name());
            settings.put("enable.auto.commit", false);
            this.consumer = KafkaClients.consumer(addresses, settings);
            consumer.subscribe(List.of("orders"));
            this.thread = Thread.ofPlatform().name("commits-" + protocol).start(this::run);
            awaitNext();
        }

        private void run() {
            for (long offset = 0; !ended; offset++) {
                consumer.poll(Duration.ofMillis(100));
                if (!consumer.assignment().isEmpty()) {
                    commit(offset);
                }
            }
            consumer.close();
        }

        private void commit(long offset) {
            try {
                consumer.commitSync(Map.of(ORDERS, new OffsetAndMetadata(offset)));
                long now = System.nanoTime();
                if (last != 0) {
                    longestNanos = Math.max(longestNanos, now - last);
                }
                last = now;
            } catch (RebalanceInProgressException | RetriableException e) {
                // The next one tells how long it took.
            }
        }

        void awaitNext() {
            long before = last;
            Await.until(LIMIT, "a commit", () -> last != before);
        }

        long longestMs() {
            return Duration.ofNanos(longestNanos).toMillis();
        }

        @Override
        public void close() {
            ended = true;
            Threads.join(thread);
        }
    }
}
