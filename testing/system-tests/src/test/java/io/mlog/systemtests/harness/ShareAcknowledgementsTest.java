package io.mlog.systemtests.harness;

import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(300)
final class ShareAcknowledgementsTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String TOPIC = "jobs";
    private static final String GROUP = "workers";

    enum Cause {
        EXPIRED_LOCK,
        LEADER_CHANGE
    }

    @ParameterizedTest
    @EnumSource
    void aWorkerFinishesARecordThatOnePollReturnsTwice(Cause cause, @TempDir Path directory)
            throws Exception {
        try (ClusterProcesses cluster =
                ClusterProcesses.in(directory, cause == Cause.LEADER_CHANGE ? 3 : 1).inJvm()) {
            cluster.start();
            createQueue(cluster);
            int leader =
                    cause == Cause.LEADER_CHANGE
                            ? cluster.asProcess(() -> cluster.leader(1, TOPIC))
                            : 1;
            try (var consumer =
                    KafkaClients.shareConsumer(
                            cluster.addresses(),
                            Map.of("group.id", GROUP, "share.acknowledgement.mode", "explicit"))) {
                Fetches fetches = new Fetches();
                ClientTap.install(consumer, fetches);
                consumer.subscribe(List.of(TOPIC));
                Await.until(
                        LIMIT,
                        "the first fetch",
                        () -> consumer.poll(Duration.ofMillis(100)).isEmpty() && fetches.answered);
                try (var producer = KafkaClients.producer(cluster.addresses(), Map.of())) {
                    producer.send(new ProducerRecord<>(TOPIC, new byte[1])).get();
                }
                if (cause == Cause.LEADER_CHANGE) {
                    fetches.buffer(consumer, 1, 1);
                    cluster.node(leader).kill9();
                    fetches.buffer(consumer, 2, 2);
                } else {
                    fetches.buffer(consumer, 2, 1);
                }
                acceptUntilConfirmed(consumer);
            }
        }
    }

    private static void acceptUntilConfirmed(ShareConsumer<byte[], byte[]> consumer) {
        AtomicBoolean confirmed = new AtomicBoolean();
        consumer.setAcknowledgementCommitCallback(
                (_, error) -> confirmed.compareAndSet(false, error == null));
        var records = consumer.poll(LIMIT);
        assertThat(records)
                .as("a client that returns one copy needs no workaround")
                .hasSizeGreaterThan(1)
                .extracting(ConsumerRecord::offset)
                .containsOnly(0L);
        long deadline = System.nanoTime() + LIMIT.toNanos();
        do {
            ShareAcknowledgements.acknowledgeEach(consumer, records, _ -> ACCEPT);
            consumer.commitSync();
            records = consumer.poll(Duration.ofMillis(100));
        } while (!confirmed.get() && System.nanoTime() - deadline < 0);
        assertThat(confirmed).as("a confirmed acknowledgement").isTrue();
    }

    private static void createQueue(TestCluster cluster) throws Exception {
        try (Admin admin = KafkaClients.admin(cluster.addresses())) {
            NewTopic topic = new NewTopic(TOPIC, 1, (short) cluster.size());
            admin.createTopics(List.of(topic)).all().get();
        }
        Commands.run(
                        LIMIT,
                        Launch.bin(
                                        "mlog",
                                        "config",
                                        "--group",
                                        GROUP,
                                        "--addrs",
                                        cluster.addresses())
                                .with("--set", "share.auto.offset.reset=earliest")
                                .with("--set", "share.record.lock.duration.ms=3s"))
                .ok();
        cluster.awaitConverged();
    }

    private static final class Fetches implements ClientTap.Observer {
        private final List<String> deliveringBrokers = new CopyOnWriteArrayList<>();
        private volatile boolean answered;

        @Override
        public void received(ClientResponse response) {
            if (response.responseBody() instanceof ShareFetchResponse fetch) {
                answered = true;
                if (fetch.data().responses().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .anyMatch(partition -> !partition.acquiredRecords().isEmpty())) {
                    deliveringBrokers.add(response.destination());
                }
            }
        }

        void buffer(ShareConsumer<?, ?> consumer, int deliveries, int brokers) {
            Await.until(
                    LIMIT,
                    deliveries + " deliveries from " + brokers + " brokers",
                    () -> {
                        ClientTap.requestFetch(consumer);
                        return deliveringBrokers.size() >= deliveries
                                && Set.copyOf(deliveringBrokers).size() >= brokers;
                    });
        }
    }
}
