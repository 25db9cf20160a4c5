package io.mlog.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.clients.ShareMember.Delivery;
import io.mlog.systemtests.harness.BrokerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Share groups on one broker, before their first use and after {@code kill -9}. */
@Timeout(300)
class ShareLifecycleTest {
    private static final int COUNT = 120;
    private static final List<String> PACKAGES =
            List.of(
                    " io.mlog.shares.",
                    " io.mlog.kafka.shares.",
                    " kafka.server.share.",
                    " org.apache.kafka.coordinator.share.");

    /** These two classes start the others. */
    private static final Pattern STARTER =
            Pattern.compile(" io\\.mlog\\.shares\\.feature\\.ShareGroup(s|Topics)\\b");

    private static final Pattern SHARE_THREAD = Pattern.compile("(?i)share|dead-lett");

    @TempDir private Path folder;

    @Test
    void nothingIsLoadedOrStartedBeforeTheFirstShareGroup() throws Exception {
        Path classes = folder.resolve("classes");
        try (BrokerProcess broker = BrokerProcess.in(folder.resolve("data"))) {
            broker.jvmOptions("-Xlog:class+load:file=" + classes + "::filecount=0").start();
            try (Scene scene = new Scene(broker.address(), 1, folder)) {
                useEverythingElse(scene.stage("classic"), "classic");
                useEverythingElse(scene.stage("consumer"), "consumer");
                assertThat(broker.http("/metrics").statusCode()).isEqualTo(200);

                assertThat(Files.readAllLines(classes))
                        .filteredOn(line -> PACKAGES.stream().anyMatch(line::contains))
                        .filteredOn(STARTER.asPredicate().negate())
                        .isEmpty();
                assertThat(broker.threadNames()).noneMatch(SHARE_THREAD.asPredicate());

                Stage stage = filled(scene.stage("jobs"));
                try (ShareMember member = member(stage)) {
                    member.process(COUNT, _ -> AcknowledgeType.ACCEPT);
                }
                // The names that were looked for are the right ones.
                assertThat(PACKAGES).allMatch(Files.readString(classes)::contains);
                assertThat(broker.threadNames()).anyMatch(SHARE_THREAD.asPredicate());
            }
        }
    }

    private static void useEverythingElse(Stage stage, String protocol) throws Exception {
        stage.createTopic(1);
        stage.fill(1, COUNT);
        try (Members members =
                new Members(stage, Map.of("group.protocol", protocol, "fetch.max.wait.ms", 10))) {
            members.join(Map.of(), stage.topic());
            members.awaitRecords(COUNT);
            members.commit();
        }
        stage.listedGroup();
        stage.admin().deleteConsumerGroups(List.of(stage.group())).all().get();
        stage.admin().deleteTopics(List.of(stage.topic())).all().get();
    }

    @Test
    void afterAKillEveryRecordIsDeliveredAgainUnlessItsAcceptOrRejectWasConfirmed()
            throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder.resolve("data"))) {
            broker.start();
            try (Scene scene = new Scene(broker.address(), 1, folder)) {
                Stage stage = filled(scene.stage("jobs"));
                try (ShareMember member = member(stage)) {
                    acknowledgeSome(member);
                    broker.kill9();
                    member.consumer().close(Duration.ZERO);
                }
                broker.inJvm().start();

                List<Long> unfinished =
                        LongStream.range(0, COUNT)
                                .filter(offset -> offset % 4 >= 2)
                                .boxed()
                                .toList();
                try (ShareMember member = member(stage)) {
                    assertThat(member.process(unfinished.size(), _ -> AcknowledgeType.ACCEPT))
                            // A release is stored with its delivery count, but an acquisition is
                            // not.
                            .allMatch(each -> each.count() == (each.offset() % 4 == 2 ? 2 : 1))
                            .extracting(Delivery::offset)
                            .containsExactlyInAnyOrderElementsOf(unfinished);
                }
                assertThat(ShareGroup.of(stage).lag()).isZero();
            }
        }
    }

    /** Of every four records, it accepts one, rejects one, releases one and keeps one. */
    private static void acknowledgeSome(ShareMember member) {
        List<AcknowledgeType> outcomes =
                List.of(AcknowledgeType.ACCEPT, AcknowledgeType.REJECT, AcknowledgeType.RELEASE);
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        member.consumer().poll(Duration.ofMinutes(1)).forEach(records::add);
        assertThat(records).hasSize(COUNT);
        records.stream()
                .filter(record -> record.offset() % 4 < outcomes.size())
                .forEach(record ->
                        member.consumer()
                                .acknowledge(record, outcomes.get((int) record.offset() % 4)));
        assertThat(member.consumer().commitSync().values()).containsExactly(Optional.empty());
    }

    private static Stage filled(Stage stage) throws Exception {
        stage.createTopic(1);
        stage.fill(1, COUNT);
        ShareGroup.of(stage).configure(Map.of());
        return stage;
    }

    private static ShareMember member(Stage stage) {
        return new ShareMember(stage.addresses(), stage.group(), stage.topic(), Map.of());
    }
}
