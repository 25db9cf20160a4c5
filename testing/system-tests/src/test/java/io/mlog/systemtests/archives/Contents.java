package io.mlog.systemtests.archives;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.KafkaConnection;
import io.mlog.systemtests.harness.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Describes what clients see of the state that a {@link Workload} has left, as lines of text. The
 * release that wrote an archive and the present build must give the same lines. Some state shows
 * only when it is used, so a description changes the cluster and cannot be repeated.
 */
final class Contents {
    /** The lines before this one are also those of a cluster that was restored from the backup. */
    static final String END_OF_BACKUP = "-- The backup does not have the following. --";

    private static final TopicPartition RECEIPTS = new TopicPartition("receipts", 0);

    private final Archive archive;
    private final Clients clients;
    private final Admin admin;
    private final List<String> lines = new ArrayList<>();

    private Contents(Archive archive, Clients clients) {
        this.archive = archive;
        this.clients = clients;
        this.admin = clients.admin;
    }

    static List<String> of(Archive archive, TestCluster cluster) throws Exception {
        try (Clients clients = new Clients(cluster.node(1).address())) {
            Contents contents = new Contents(archive, clients);
            contents.describeBackedUpState();
            if (archive.has(Feature.REMOTE_STORE)) {
                contents.lines.add(END_OF_BACKUP);
            }
            contents.describeLocalState(cluster);
            return contents.lines;
        }
    }

    /** Only the lines before {@link #END_OF_BACKUP}. */
    static List<String> ofBackup(Archive archive, Clients clients) throws Exception {
        Contents contents = new Contents(archive, clients);
        contents.describeBackedUpState();
        return contents.lines;
    }

    private void describeBackedUpState() throws Exception {
        configs(topics());
        for (String group : List.of("billing", "classic", "consumer")) {
            committedOffsets(group);
        }
        if (archive.has(Feature.ACCESS)) {
            access();
        }
        if (archive.has(Feature.ROLES)) {
            for (JsonNode role : clients.mlogJson("role", "list")) {
                lines.add(
                        "role %s %s"
                                .formatted(
                                        role.required("role").asText(),
                                        role.required("member").asText()));
            }
        }
        if (archive.has(Feature.SCHEMAS)) {
            schemas();
        }
        if (archive.has(Feature.REMOTE_STORE)) {
            lines.addAll(Records.describe(clients.address, Workload.TIERED));
            lines.addAll(Records.describeCommitted(clients.address, "history"));
        }
        if (archive.has(Feature.SHARE_GROUPS)) {
            jobs();
        }
    }

    private void describeLocalState(TestCluster cluster) throws Exception {
        if (archive.has(Feature.KEPT_DATA)) {
            clients.mlog("topic", "undelete", "drafts");
            clients.mlog("topic", "undelete", "shortened", "--as", "rescued");
            cluster.awaitConverged();
            configs(List.of("drafts"));
            committedOffsets("editors");
        }
        if (archive.has(Feature.LINKS)) {
            link();
        }
        Map<String, TopicDescription> topics = admin.describeTopics(topics()).allTopicNames().get();
        for (TopicDescription topic : new TreeMap<>(topics).values()) {
            lines.add(
                    "topic %s id=%s replicas=%s"
                            .formatted(
                                    topic.name(),
                                    // The undeletion chooses this ID.
                                    topic.name().equals("rescued") ? "new" : topic.topicId(),
                                    topic.partitions().stream()
                                            .map(each -> each.replicas().size())
                                            .toList()));
        }
        List<String> untiered =
                topics.keySet().stream().filter(name -> !Workload.TIERED.contains(name)).toList();
        lines.addAll(Records.describe(clients.address, untiered));
        idempotence();
        if (archive.has(Feature.TRANSACTIONS)) {
            transactions();
        }
        if (archive.has(Feature.SCHEMAS)) {
            lines.add(
                    "next schema ID %d"
                            .formatted(clients.register("next-value", "AVRO", "\"double\"")));
        }
    }

    private List<String> topics() throws Exception {
        return admin.listTopics().names().get().stream()
                .filter(name -> !name.startsWith("_"))
                .sorted()
                .toList();
    }

    private void configs(List<String> topics) throws Exception {
        List<ConfigResource> resources =
                topics.stream()
                        .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                        .toList();
        var configs = admin.describeConfigs(resources).all().get();
        for (ConfigResource topic : resources) {
            List<String> own =
                    configs.get(topic).entries().stream()
                            .filter(entry -> entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG)
                            .map(entry -> entry.name() + "=" + entry.value())
                            .sorted()
                            .toList();
            lines.add("configs %s %s".formatted(topic.name(), own));
        }
    }

    private void committedOffsets(String group) throws Exception {
        var offsets = admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
        addSorted(
                offsets.entrySet().stream()
                        .map(each ->
                                "offset %s %s %d \"%s\""
                                        .formatted(
                                                group,
                                                each.getKey(),
                                                each.getValue().offset(),
                                                each.getValue().metadata())));
    }

    private void access() throws Exception {
        var users = admin.describeUserScramCredentials().all().get();
        for (String user : new TreeSet<>(users.keySet())) {
            for (var credential : users.get(user).credentialInfos()) {
                String mechanism = credential.mechanism().mechanismName();
                try (var consumer =
                        KafkaClients.consumer(
                                clients.address, Clients.credentials(user, mechanism))) {
                    assertThat(consumer.listTopics()).isNotEmpty();
                }
                lines.add("user %s authenticates with %s".formatted(user, mechanism));
            }
        }
        addSorted(
                admin.describeAcls(AclBindingFilter.ANY).values().get().stream()
                        .map(acl ->
                                "acl %s %s %s %s %s %s from %s"
                                        .formatted(
                                                acl.entry().principal(),
                                                acl.entry().permissionType(),
                                                acl.entry().operation(),
                                                acl.pattern().resourceType(),
                                                acl.pattern().patternType(),
                                                acl.pattern().name(),
                                                acl.entry().host())));
        var quotas = admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get();
        addSorted(
                quotas.entrySet().stream()
                        .map(each -> "quota " + each.getKey().entries() + " " + each.getValue()));
    }

    private void schemas() throws Exception {
        Await.until(Archive.LIMIT, "the registry", () -> clients.registry("/subjects").isArray());
        for (JsonNode subject : clients.registry("/subjects")) {
            String versions = "/subjects/" + subject.asText() + "/versions";
            for (JsonNode version : clients.registry(versions)) {
                JsonNode id = clients.registry(versions + "/" + version).required("id");
                JsonNode schema = clients.registry("/schemas/ids/" + id).required("schema");
                lines.add(
                        "schema %s version %s id %s %s"
                                .formatted(subject.asText(), version, id, schema));
            }
        }
        lines.add(
                "compatibility orders-value %s"
                        .formatted(
                                clients.registry("/config/orders-value")
                                        .required("compatibilityLevel")
                                        .asText()));
    }

    /** Jobs arrive in the order of their offsets, and the last one was never acknowledged. */
    private void jobs() {
        List<Long> offsets = new ArrayList<>();
        try (var worker = Workload.worker(clients.address, "implicit")) {
            Await.until(
                    Archive.LIMIT,
                    "the last job",
                    () -> {
                        worker.poll(Duration.ofMillis(50))
                                .forEach(job -> offsets.add(job.offset()));
                        return offsets.contains(Workload.JOBS - 1L);
                    });
        }
        lines.add("delivered jobs %s".formatted(offsets));
    }

    private void link() throws Exception {
        JsonNode link = clients.mlogJson("link", "describe", "primary").required(0);
        lines.add(
                "link %s from cluster %s"
                        .formatted(link.required("name"), link.required("sourceClusterId")));
        for (JsonNode topic : link.required("topics")) {
            lines.add(
                    "linked topic %s %s"
                            .formatted(topic.required("name"), topic.required("state")));
        }
        committedOffsets("readers");
    }

    /** Repeats the last batch of each producer, which the log must recognize as a duplicate. */
    private void idempotence() throws Exception {
        int leaderPort =
                admin.describeTopics(List.of(RECEIPTS.topic()))
                        .allTopicNames()
                        .get()
                        .get(RECEIPTS.topic())
                        .partitions()
                        .getFirst()
                        .leader()
                        .port();
        try (KafkaConnection leader = new KafkaConnection(leaderPort)) {
            for (ProducerState producer : producers()) {
                var response =
                        leader.call(retryOf(producer), 9, ProduceResponseData.class)
                                .responses()
                                .iterator()
                                .next()
                                .partitionResponses()
                                .getFirst();
                assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
                lines.add("retry %s returns offset %d".formatted(RECEIPTS, response.baseOffset()));
            }
        }
        List<Long> stored = producers().stream().map(ProducerState::producerId).toList();
        try (var producer = KafkaClients.producer(clients.address, Map.of())) {
            var record = new ProducerRecord<byte[], byte[]>(RECEIPTS.topic(), new byte[1]);
            lines.add(
                    "new record %s gets offset %d"
                            .formatted(RECEIPTS, producer.send(record).get().offset()));
        }
        assertThat(producers()).as("with a new producer ID").hasSize(stored.size() + 1);
    }

    private List<ProducerState> producers() throws Exception {
        return admin
                .describeProducers(List.of(RECEIPTS))
                .partitionResult(RECEIPTS)
                .get()
                .activeProducers()
                .stream()
                .sorted(Comparator.comparingLong(ProducerState::producerId))
                .toList();
    }

    private static ProduceRequestData retryOf(ProducerState producer) {
        MemoryRecords batch =
                MemoryRecords.withIdempotentRecords(
                        Compression.NONE,
                        producer.producerId(),
                        (short) producer.producerEpoch(),
                        producer.lastSequence(),
                        new SimpleRecord(Writer.FIRST_TIMESTAMP_MS, "retry".getBytes(UTF_8)));
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData()
                .add(
                        new TopicProduceData()
                                .setName(RECEIPTS.topic())
                                .setPartitionData(
                                        List.of(new PartitionProduceData().setRecords(batch))));
        return request;
    }

    /** A new producer with the open transaction's ID aborts it, which reveals later commits. */
    private void transactions() throws Exception {
        Collection<String> ids =
                admin.listTransactions().all().get().stream()
                        .map(TransactionListing::transactionalId)
                        .toList();
        new TreeMap<>(admin.describeTransactions(ids).all().get())
                .forEach((id, transaction) ->
                        lines.add(
                                "transaction %s %s producer=%d epoch=%d %s"
                                        .formatted(
                                                id,
                                                transaction.state(),
                                                transaction.producerId(),
                                                transaction.producerEpoch(),
                                                transaction.topicPartitions())));
        lines.addAll(Records.describeCommitted(clients.address, "payments"));
        lines.add("after the abort of the open transaction:");
        try (var producer =
                KafkaClients.producer(clients.address, Map.of("transactional.id", "open"))) {
            producer.initTransactions();
        }
        lines.addAll(Records.describeCommitted(clients.address, "payments"));
    }

    private void addSorted(Stream<String> more) {
        more.sorted().forEach(lines::add);
    }
}
