package io.mlog.systemtests.harness;

import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
final class ShareAcknowledgementsTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String TOPIC = "jobs";
    private static final String GROUP = "workers";
    private static final int FIRST_LEADER = 3;

    @Test
    void aWorkerFinishesARecordThatOnePollReturnsFromTwoLeaders(@TempDir Path directory)
            throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(directory, 3)) {
            cluster.start();
            createQueue(cluster);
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
                fetches.bufferDeliveries(consumer, 1);
                cluster.node(FIRST_LEADER).kill9();
                fetches.bufferDeliveries(consumer, 2);

                var records = consumer.poll(LIMIT);
                assertThat(records)
                        .as("a client that returns one copy needs no workaround")
                        .extracting(ConsumerRecord::offset)
                        .containsExactly(0L, 0L);
                ShareAcknowledgements.acknowledgeEach(consumer, records, _ -> ACCEPT);

                while (!consumer.commitSync().containsValue(Optional.empty())) {
                    records = consumer.poll(LIMIT);
                    assertThat(records).as("the unconfirmed record").hasSize(1);
                    ShareAcknowledgements.acknowledgeEach(consumer, records, _ -> ACCEPT);
                }
                assertThat(consumer.poll(Duration.ZERO)).isEmpty();
            }
        }
    }

    private static void createQueue(ClusterProcesses cluster) throws Exception {
        try (Admin admin = KafkaClients.admin(cluster.addresses())) {
            NewTopic topic = new NewTopic(TOPIC, Map.of(0, List.of(FIRST_LEADER, 1, 2)));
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
        cluster.awaitInSync(1, TOPIC, 3);
    }

    private static final class Fetches implements ClientTap.Observer {
        private final Set<String> deliveringBrokers = ConcurrentHashMap.newKeySet();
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

        void bufferDeliveries(ShareConsumer<?, ?> consumer, int brokers) {
            Await.until(
                    LIMIT,
                    "a delivery from " + brokers + " brokers",
                    () -> {
                        ClientTap.requestFetch(consumer);
                        return deliveringBrokers.size() == brokers;
                    });
        }
    }
}
