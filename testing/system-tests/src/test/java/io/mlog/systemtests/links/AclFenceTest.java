package io.mlog.systemtests.links;

import static io.mlog.systemtests.links.CutoverSteps.openTransaction;
import static io.mlog.systemtests.links.CutoverSteps.sizeLimit;
import static io.mlog.systemtests.links.CutoverSteps.startCutover;
import static io.mlog.systemtests.links.CutoverSteps.write;
import static io.mlog.systemtests.links.Site.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.KafkaRelease;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The fence on a Kafka cluster with an authorizer and {@code allow.everyone.if.no.acl.found}. */
@Tag("scaled")
class AclFenceTest {
    private static final ResourcePattern CLUSTER =
            new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL);
    private static final ResourcePattern GUARDED =
            new ResourcePattern(ResourceType.TOPIC, "guarded", PatternType.PREFIXED);

    static Stream<KafkaRelease> releases() {
        return Stream.of(KafkaRelease.CURRENT, KafkaRelease.OLDEST).limit(Scale.of(1, 2));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void theFenceRejectsWritersKeepsReadersAndIsUndoneExactly(
            KafkaRelease release, @TempDir Path directory) throws Exception {
        try (ApacheKafka kafka =
                        ApacheKafka.in(directory.resolve("kafka"), release, 1)
                                .authorizer()
                                .settings("allow.everyone.if.no.acl.found=true")
                                .start();
                TestBroker broker = TestBroker.in(directory.resolve("mlog"));
                Site source = Site.at(kafka.address());
                Site target = Site.at(broker.address())) {
            broker.start();
            List<String> topics = List.of("guarded", "guarded-frozen", "open");
            for (String topic : topics) {
                source.createTopic(topic, 1);
                source.produce(topic, 0, 3);
            }
            add(
                    source,
                    denial("guarded-frozen"),
                    allow("app", AclOperation.ALL, GUARDED),
                    allow("link", AclOperation.READ, GUARDED),
                    allow("link", AclOperation.DESCRIBE_CONFIGS, GUARDED),
                    allow("link", AclOperation.DESCRIBE, CLUSTER),
                    allow("link", AclOperation.DESCRIBE_CONFIGS, CLUSTER));
            Map<String, Object> app = kafka.login("app");
            String address = String.valueOf(app.get("bootstrap.servers"));
            target.mlog(
                            "link",
                            "create",
                            "old",
                            "--from",
                            address,
                            "--yes",
                            "--source-config",
                            Site.clientFile(
                                    directory.resolve("link.properties"), kafka.login("link")))
                    .ok();

            target.awaitOutput("may not fence guarded, guarded-frozen", "link", "describe", "old");
            assertThat(target.mlog("link", "cutover", "old", "--yes").err())
                    .contains("grant it ALTER");
            add(source, allow("link", AclOperation.ALTER, CLUSTER));
            add(
                    source,
                    new AclBinding(
                            GUARDED,
                            new AccessControlEntry(
                                    "Group:interns",
                                    "*",
                                    AclOperation.READ,
                                    AclPermissionType.DENY)));
            target.awaitOutput("A denial for Group:interns has no effect", "why", "cluster");
            Set<AclBinding> before = acls(source);

            try (var open = openTransaction(address, app, "guarded")) {
                FutureTask<Ran> aborted = startCutover(target, "old");
                awaitAcls(source, denial("guarded"));
                target.mlog("link", "cutover", "old", "--abort", "--yes").ok();
                assertThat(aborted.get().exit()).isEqualTo(1);
                assertThat(acls(source)).isEqualTo(before);
                assertThat(sizeLimit(source, "open").isDefault()).isTrue();

                FutureTask<Ran> cutover = startCutover(target, "old");
                awaitAcls(source, denial("guarded"));
                open.commitTransaction();
                assertThat(cutover.get().ok().out())
                        .contains(
                                "undo: kafka-acls.sh",
                                "a rollback will not be possible",
                                "already rejects writes to guarded-frozen");
            }
            assertThatThrownBy(() -> write(address, app, "guarded", 1))
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() -> write(address, app, "open", 100))
                    .hasCauseInstanceOf(RecordTooLargeException.class);
            try (var reader = KafkaClients.consumer(address, app)) {
                List<Long> read = new ArrayList<>();
                KafkaClients.readToEnd(
                        reader,
                        topics.stream().map(topic -> new TopicPartition(topic, 0)).toList(),
                        record -> read.add(record.offset()));
                assertThat(read).hasSize(10);
            }
            target.assertCopy(source, "guarded");
            assertThat(
                            target.mlog("acl", "list")
                                    .ok()
                                    .out()
                                    .lines()
                                    .filter(line -> line.contains("User:*")))
                    .singleElement()
                    .asString()
                    .contains("guarded-frozen");

            // The plaintext listener's clients are super users.
            write(source, "guarded");
            target.awaitOutput("guarded-0 offsets 5 to 5", "why", "cluster");

            source.admin().deleteAcls(List.of(denial("guarded").toFilter())).all().get();
            target.awaitOutput(
                    "--add --deny-principal 'User:*' --operation Write --topic guarded",
                    "why",
                    "cluster");
            add(source, denial("guarded"));

            rollBackWithTheDocumentedPermissions(source, target, release);
        }
    }

    private static void rollBackWithTheDocumentedPermissions(
            Site source, Site target, KafkaRelease release) throws Exception {
        String topic = "guarded-returned";
        source.createTopic(topic, 1);
        target.mlog("link", "alter", "old", "--topics", topic).ok();
        target.awaitCopy(source, topic);
        target.mlog("link", "cutover", "old", "--yes").ok();
        try (var producer = openTransaction(target.address(), Map.of(), topic)) {
            producer.commitTransaction();
        }
        String[] rollback = {"link", "rollback", "old", "--topics", topic, "--yes"};
        assertThat(target.mlog(rollback).err())
                .contains("grant the link's user WRITE", "nothing was changed");
        write(target, topic);
        add(source, allow("link", AclOperation.WRITE, GUARDED));
        if (release == KafkaRelease.OLDEST) {
            assertThat(target.mlog(rollback).err())
                    .contains("CLUSTER_ACTION", "nothing was changed");
            add(source, allow("link", AclOperation.CLUSTER_ACTION, CLUSTER));
        }

        target.mlog(rollback).ok();
        source.assertCopy(target, topic);
        assertThat(acls(source)).contains(denial("guarded")).doesNotContain(denial(topic));
    }

    private static void add(Site site, AclBinding... acls) throws Exception {
        site.admin().createAcls(List.of(acls)).all().get();
        awaitAcls(site, acls);
    }

    private static void awaitAcls(Site site, AclBinding... acls) {
        Await.until(
                LIMIT, "the ACLs " + List.of(acls), () -> acls(site).containsAll(List.of(acls)));
    }

    private static Set<AclBinding> acls(Site site) throws Exception {
        return Set.copyOf(site.admin().describeAcls(AclBindingFilter.ANY).values().get());
    }

    private static AclBinding allow(String user, AclOperation operation, ResourcePattern resource) {
        return new AclBinding(
                resource,
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    private static AclBinding denial(String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:*", "*", AclOperation.WRITE, AclPermissionType.DENY));
    }
}
