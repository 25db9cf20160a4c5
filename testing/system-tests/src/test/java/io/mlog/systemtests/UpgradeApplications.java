package io.mlog.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.InternalTopics;
import io.mlog.protocol.AlterConfigs;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.KafkaClients;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/**
 * Clients that stay connected during an upgrade, and that make brokers send requests to each other:
 * for transactions, a consumer group, a share group and schemas. One thread at a time.
 */
final class UpgradeApplications implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int PARTITIONS = 6;
    private static final TopicPartition SCHEMAS = new TopicPartition("_schemas", 0);

    /** Each ID has its coordinator on another broker. */
    private static final List<String> TRANSACTIONAL_IDS = List.of("a", "b", "c");

    private final ClusterProcesses cluster;
    private final Admin admin;
    private final HttpClient http = HttpClient.newHttpClient();
    private final KafkaProducer<byte[], byte[]> plain;
    private final List<KafkaProducer<byte[], byte[]>> transactional;
    private final KafkaConsumer<byte[], byte[]> reader;
    private final KafkaShareConsumer<byte[], byte[]> worker;
    private int rounds;
    private int schemas;

    UpgradeApplications(ClusterProcesses cluster) {
        String addresses = cluster.addresses();
        this.cluster = cluster;
        this.admin = KafkaClients.admin(addresses);
        this.plain = KafkaClients.producer(addresses, Map.of());
        this.transactional =
                TRANSACTIONAL_IDS.stream()
                        .map(id -> KafkaClients.producer(addresses, Map.of("transactional.id", id)))
                        .toList();
        this.reader =
                KafkaClients.consumer(
                        addresses,
                        Map.of(
                                "group.id",
                                "readers",
                                "group.protocol",
                                "consumer",
                                "isolation.level",
                                "read_committed",
                                "auto.offset.reset",
                                "earliest",
                                "enable.auto.commit",
                                false));
        this.worker = KafkaClients.shareConsumer(addresses, Map.of("group.id", "workers"));
    }

    /** Creates the topics and the first state of each feature. */
    void start() throws Exception {
        try (AdminClient mlog = AdminClient.connect(cluster.addresses())) {
            mlog.createTopic("payments", PARTITIONS, 3, Map.of());
            mlog.createTopic("jobs", PARTITIONS, 3, Map.of());
            mlog.alterConfigs(
                    new AlterConfigs.Request(
                            Optional.empty(),
                            Optional.of("workers"),
                            Map.of("share.auto.offset.reset", Optional.of("earliest"))));
        }
        transactional.forEach(KafkaProducer::initTransactions);
        reader.subscribe(List.of("payments"));
        worker.subscribe(List.of("jobs"));
        exchangeRecords();
        registerSchema(cluster.node(1));
        // The upgraded node 1 forwards to the old node 2, and later the old node 3 to the new one.
        assign(SCHEMAS, 2, 1, 3);
        // The partitions of the three transactional IDs.
        assign(new TopicPartition(InternalTopics.TRANSACTION_STATE, 1), 1, 2, 3);
        assign(new TopicPartition(InternalTopics.TRANSACTION_STATE, 2), 2, 3, 1);
        assign(new TopicPartition(InternalTopics.TRANSACTION_STATE, 3), 3, 1, 2);
    }

    /** Broker IDs follow the order of joining, so they can differ from the node numbers. */
    private void assign(TopicPartition partition, int... nodes) throws Exception {
        Map<Integer, Integer> idsByPort =
                admin.describeCluster().nodes().get().stream()
                        .collect(Collectors.toMap(Node::port, Node::id));
        List<Integer> replicas =
                IntStream.of(nodes)
                        .mapToObj(node -> idsByPort.get(cluster.node(node).rpcPort()))
                        .toList();
        admin.alterPartitionReassignments(
                        Map.of(partition, Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
    }

    /** Makes each broker a leader and a coordinator again, and then uses every feature. */
    void useEveryBroker() throws Exception {
        // Each broker learns of an election in its own time.
        Await.until(
                LIMIT,
                "the preferred leaders, and a transaction coordinator on each broker",
                () ->
                        electPreferredLeaders()
                                && cluster.leader(2, SCHEMAS.topic()) == 2
                                && countCoordinators() == TRANSACTIONAL_IDS.size());
        for (int node = 1; node <= cluster.size(); node++) {
            exchangeRecords();
            filterOverHttp(cluster.node(node));
            registerSchema(cluster.node(node));
        }
        assertOffsetsAreStored();
    }

    /** The leaders apply the filter, whichever release they run. */
    private void filterOverHttp(BrokerProcess broker) {
        String value = "\"value\":\"" + rounds + "\"";
        Await.until(
                LIMIT,
                "the payments of round %d over HTTP at %s".formatted(rounds, broker.address()),
                () -> {
                    List<String> lines =
                            broker.http("/v1/topics/payments/records?contains=" + rounds)
                                    .body()
                                    .lines()
                                    .toList();
                    return lines.size() == PARTITIONS
                            && lines.stream().allMatch(line -> line.contains(value));
                });
    }

    private long countCoordinators() throws Exception {
        return admin.describeTransactions(TRANSACTIONAL_IDS).all().get().values().stream()
                .map(TransactionDescription::coordinatorId)
                .distinct()
                .count();
    }

    private boolean electPreferredLeaders() throws Exception {
        return admin.electLeaders(ElectionType.PREFERRED, null).partitions().get().isEmpty();
    }

    /** Aborts and commits a transaction, and waits until both groups have the new records. */
    void exchangeRecords() throws Exception {
        String value = Integer.toString(++rounds);
        KafkaProducer<byte[], byte[]> producer = transactional.get(rounds % transactional.size());
        producer.beginTransaction();
        send(producer, "payments", "aborted");
        producer.abortTransaction();
        producer.beginTransaction();
        send(producer, "payments", value);
        producer.commitTransaction();
        send(plain, "jobs", value);

        List<String> payments = new ArrayList<>();
        Await.until(
                LIMIT,
                "the payments of round " + value,
                () -> {
                    reader.poll(POLL)
                            .forEach(each -> payments.add(new String(each.value(), UTF_8)));
                    return payments.size() >= PARTITIONS;
                });
        assertThat(payments).hasSize(PARTITIONS).containsOnly(value);
        producer.beginTransaction();
        producer.sendOffsetsToTransaction(positions(), reader.groupMetadata());
        producer.commitTransaction();
        awaitJobs(value);
    }

    /**
     * A job of an earlier round is delivered again if a restart interrupted its acknowledgement.
     */
    private void awaitJobs(String value) {
        Set<Integer> partitions = new HashSet<>();
        Await.until(
                LIMIT,
                "the jobs of round " + value,
                () -> {
                    for (var job : worker.poll(POLL)) {
                        if (new String(job.value(), UTF_8).equals(value)) {
                            partitions.add(job.partition());
                        }
                    }
                    return partitions.size() == PARTITIONS;
                });
    }

    private static void send(KafkaProducer<byte[], byte[]> producer, String topic, String value)
            throws Exception {
        List<Future<?>> sent = new ArrayList<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            sent.add(
                    producer.send(
                            new ProducerRecord<>(topic, partition, null, value.getBytes(UTF_8))));
        }
        for (Future<?> each : sent) {
            each.get();
        }
    }

    private Map<TopicPartition, OffsetAndMetadata> positions() {
        return reader.assignment().stream()
                .collect(
                        Collectors.toMap(
                                each -> each,
                                each -> new OffsetAndMetadata(reader.position(each))));
    }

    private void assertOffsetsAreStored() {
        assertThat(reader.committed(reader.assignment()))
                .hasSize(PARTITIONS)
                .isEqualTo(positions());
        Await.until(
                LIMIT,
                "the acknowledgements of all jobs",
                () -> {
                    worker.poll(POLL);
                    var offsets =
                            admin.listShareGroupOffsets(
                                            Map.of("workers", new ListShareGroupOffsetsSpec()))
                                    .partitionsToOffsetInfo("workers")
                                    .get();
                    return offsets.values().stream()
                                    .filter(each -> each.lag().equals(Optional.of(0L)))
                                    .count()
                            == PARTITIONS;
                });
    }

    /** Registers a new schema through this broker, and reads all schemas through it. */
    private void registerSchema(BrokerProcess broker) throws Exception {
        schemas++;
        String schema =
                "{'type':'fixed','name':'Schema%d','size':1}"
                        .formatted(schemas)
                        .replace("'", "\\\"");
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://%s/subjects/s%d/versions"
                                                .formatted(broker.address(), schemas)))
                        .header("Content-Type", "application/vnd.schemaregistry.v1+json")
                        .POST(
                                HttpRequest.BodyPublishers.ofString(
                                        "{\"schema\":\"" + schema + "\"}"))
                        .build();
        String response = http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        assertThat(JsonRpc.number(response, "id")).as(response).hasValue(schemas);
        for (int id = 1; id <= schemas; id++) {
            assertThat(broker.http("/schemas/ids/" + id).body()).contains("Schema" + id);
        }
    }

    @Override
    public void close() {
        worker.close();
        reader.close();
        transactional.forEach(producer -> producer.close(Duration.ZERO));
        plain.close(Duration.ZERO);
        http.close();
        admin.close(Duration.ZERO);
    }
}
