package io.mlog.systemtests.links;

import static io.mlog.systemtests.links.CutoverSteps.openTransaction;
import static io.mlog.systemtests.links.CutoverSteps.write;
import static io.mlog.systemtests.links.Site.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.KafkaRelease;
import io.mlog.systemtests.tiering.TieredTopic;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Why a cutover uses neither of two other configs as its fence. It tests only Kafka. */
@Tag("scaled")
final class UnusableFencesTest {
    static Stream<KafkaRelease> releases() {
        return Stream.of(KafkaRelease.CURRENT, KafkaRelease.OLDEST).limit(Scale.of(0, 2));
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("releases")
    void minInsyncReplicasLetsWritesPassAndSizeZeroHangsATransaction(
            KafkaRelease release, @TempDir Path directory) throws Exception {
        try (ApacheKafka kafka = ApacheKafka.in(directory, release, 1).start();
                Site site = Site.at(kafka.address())) {
            commitWith(site, "replicas", "min.insync.replicas", "99");
            write(site, "replicas");
            if (release == KafkaRelease.OLDEST) {
                awaitLogged(kafka, "NotEnoughReplicasException");
                assertThat(committed(site, "replicas")).isZero();
                set(site, "replicas", "min.insync.replicas", "1");
            }
            Await.until(LIMIT, "the marker", () -> committed(site, "replicas") == 2);

            commitWith(site, "size", "max.message.bytes", "0");
            awaitLogged(kafka, "RecordTooLargeException");
            set(site, "size", "max.message.bytes", "5000");
            // The coordinator completes a later transaction, but never repeats the first marker.
            commitWith(site, "later", "max.message.bytes", "78");
            Await.until(LIMIT, "the later marker", () -> committed(site, "later") == 1);
            assertThat(committed(site, "size")).isZero();

            if (release == KafkaRelease.OLDEST) {
                kafka.kill9(1);
                kafka.start();
                Await.until(
                        LIMIT, "the marker after the restart", () -> committed(site, "size") == 1);
            } else {
                // After a restart, Kafka 4.4 can complete this transaction and still hide its
                // record.
                assertHangsInCommit(site, new TopicPartition("size", 0));
            }
        }
    }

    private static void assertHangsInCommit(Site site, TopicPartition partition) throws Exception {
        List<String> ids =
                site.admin().listTransactions().all().get().stream()
                        .map(TransactionListing::transactionalId)
                        .toList();
        assertThat(site.admin().describeTransactions(ids).all().get().values())
                .filteredOn(each -> each.topicPartitions().contains(partition))
                .extracting(TransactionDescription::state)
                .containsExactly(TransactionState.PREPARE_COMMIT);
    }

    /** Sets the config of a new topic during a transaction. */
    private static void commitWith(Site site, String topic, String config, String value)
            throws Exception {
        site.createTopic(topic, 1);
        try (var open = openTransaction(site.address(), Map.of(), topic)) {
            set(site, topic, config, value);
            // Kafka lists a config before its logs use it. A new topic gives it that time.
            site.createTopic(Site.unique("barrier"), 1);
            open.commitTransaction();
        }
    }

    private static void set(Site site, String topic, String config, String value) throws Exception {
        new TieredTopic(site.admin(), topic, "").set(Map.of(config, value));
    }

    private static int committed(Site site, String topic) throws Exception {
        return site.read(topic, IsolationLevel.READ_COMMITTED).size();
    }

    private static void awaitLogged(ApacheKafka kafka, String text) {
        Await.until(LIMIT, text, () -> kafka.process(1).output().contains(text));
    }
}
