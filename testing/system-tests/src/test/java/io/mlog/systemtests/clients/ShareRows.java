package io.mlog.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.clients.ShareMember.Delivery;
import io.mlog.systemtests.harness.KafkaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;

/** What the share consumers of Java and librdkafka do. */
final class ShareRows {
    private static final int PARTITIONS = 3;
    private static final int COUNT = 150;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final String IMPLICIT = "share consumer, implicit acknowledgement";
    private static final String EXPLICIT =
            "share consumer: accept, release, reject, with a dead-letter topic";

    private ShareRows() {}

    /** A restart releases locks, so the rows that count deliveries need all brokers. */
    static List<Row> rows() {
        return List.of(
                Row.works(Client.JAVA, IMPLICIT + ", two members", ShareRows::twoMembers),
                Row.works(Client.JAVA, EXPLICIT, stage -> explicit(stage, ShareRows::processInJava))
                        .onWholeCluster(),
                Row.works(Client.LIBRDKAFKA, IMPLICIT, ShareRows::implicitInC).onWholeCluster(),
                Row.works(
                                Client.LIBRDKAFKA,
                                EXPLICIT,
                                stage -> explicit(stage, ShareRows::processInC))
                        .onWholeCluster());
    }

    /** Takes so many deliveries, and acknowledges each with its {@link #outcome}. */
    private interface Processor {
        List<Delivery> process(Stage stage, int deliveries) throws Exception;
    }

    private static AcknowledgeType outcome(Delivery delivery) {
        if (delivery.offset() % 3 == 1 && delivery.count() == 1) {
            return AcknowledgeType.RELEASE;
        }
        return delivery.offset() % 3 == 2 ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT;
    }

    private static List<Delivery> processInJava(Stage stage, int deliveries) {
        try (var member =
                new ShareMember(stage.addresses(), stage.group(), stage.topic(), Map.of())) {
            return member.process(deliveries, ShareRows::outcome);
        }
    }

    private static List<Delivery> processInC(Stage stage, int deliveries) throws Exception {
        return Librdkafka.shareConsume(stage, "explicit", deliveries);
    }

    private static void explicit(Stage stage, Processor processor) throws Exception {
        String deadLetters = "dlq." + stage.topic();
        stage.createTopic(
                new NewTopic(deadLetters, 1, stage.replicas())
                        .configs(Map.of("errors.deadletterqueue.group.enable", "true")));
        ShareGroup group =
                ShareGroup.of(stage)
                        .configure(
                                Map.of(
                                        "errors.deadletterqueue.topic.name",
                                        deadLetters,
                                        "errors.deadletterqueue.copy.record.enable",
                                        "true"));
        List<Delivery> first = fill(stage);
        List<Delivery> expected = new ArrayList<>(first);
        for (Delivery released : with(AcknowledgeType.RELEASE, first)) {
            expected.add(
                    new Delivery(released.partition(), released.offset(), 2, released.value()));
        }

        assertThat(processor.process(stage, expected.size()))
                .containsExactlyInAnyOrderElementsOf(expected);

        group.awaitLag(0);
        assertThat(stage.read(deadLetters, 0))
                .containsExactlyInAnyOrderElementsOf(
                        with(AcknowledgeType.REJECT, first).stream().map(Delivery::value).toList());
    }

    private static List<Delivery> with(AcknowledgeType outcome, List<Delivery> deliveries) {
        return deliveries.stream().filter(each -> outcome(each) == outcome).toList();
    }

    private static void implicitInC(Stage stage) throws Exception {
        ShareGroup group = ShareGroup.of(stage).configure(Map.of());
        List<Delivery> expected = fill(stage);

        assertThat(Librdkafka.shareConsume(stage, "implicit", expected.size()))
                .containsExactlyInAnyOrderElementsOf(expected);
        group.awaitLag(0);
    }

    private static void twoMembers(Stage stage) throws Exception {
        ShareGroup.of(stage).configure(Map.of());
        Set<String> missing = new HashSet<>(fill(stage).stream().map(ShareRows::record).toList());
        Map<String, Object> settings = Map.of("group.id", stage.group());
        try (var one = KafkaClients.shareConsumer(stage.addresses(), settings);
                var other = KafkaClients.shareConsumer(stage.addresses(), settings)) {
            List<KafkaShareConsumer<byte[], byte[]>> members = List.of(one, other);
            members.forEach(member -> member.subscribe(List.of(stage.topic())));
            Await.until(
                    LIMIT,
                    "every record to be delivered and accepted",
                    () -> {
                        for (var member : members) {
                            ConsumerRecords<byte[], byte[]> records = member.poll(POLL);
                            records.forEach(each -> missing.remove(record(Delivery.of(each))));
                        }
                        return missing.isEmpty() && ShareGroup.of(stage).lag() == 0;
                    });
        }
    }

    /** A delivery without its count, which a restart can increase. */
    private static String record(Delivery delivery) {
        return delivery.partition() + " " + delivery.offset() + " " + delivery.value();
    }

    /** Creates and fills the row's topic. Returns the first delivery of each record. */
    private static List<Delivery> fill(Stage stage) throws Exception {
        stage.createTopic(PARTITIONS);
        List<String> texts = stage.fill(PARTITIONS, COUNT);
        List<Delivery> deliveries = new ArrayList<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            for (int offset = 0; offset < COUNT; offset++) {
                deliveries.add(new Delivery(partition, offset, 1, texts.get(offset)));
            }
        }
        return deliveries;
    }
}
