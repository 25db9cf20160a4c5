package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.ElectLeaders;
import io.mlog.protocol.ListTransactions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * ACLs as Kafka's clients meet them, and the audit lines. {@link RequestAccessTest} has each
 * request by itself.
 */
@Tag("long")
final class AclTest {
    @TempDir Path folder;

    @Test
    void aProducerNeedsOnlyWriteAndLosesItOnItsOpenConnection() throws Exception {
        try (var broker = withAnn("on", "ALLOW WRITE TOPIC orders");
                var producer = broker.producer("ann", Map.of())) {
            producer.send(record("orders")).get();
            broker.addAcls("ann", List.of("DENY WRITE TOPIC *"));
            assertThatThrownBy(() -> producer.send(record("orders")).get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThat(broker.audit.lines())
                    .contains(
                            line("refused", "ann", "WRITE", "topic orders")
                                    .replace(
                                            "}",
                                            ",\"acl\":\"deny User:ann from * to WRITE TOPIC *\"}"));
        }
    }

    @Test
    void aMisspelledPrincipalFailsOnlyItsOwnEntry() throws Exception {
        try (var broker = withAnn("on")) {
            var orders = new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL);
            List<AclBinding> acls =
                    Stream.of("User:ann", "User:O = shop, CN = billing")
                            .map(user ->
                                    new AclBinding(
                                            orders,
                                            new AccessControlEntry(
                                                    user,
                                                    "*",
                                                    AclOperation.WRITE,
                                                    AclPermissionType.DENY)))
                            .toList();

            assertThatThrownBy(broker.admin().createAcls(acls).all()::get)
                    .hasMessageContaining("use 'CN=billing,O=shop'");
            assertThat(broker.admin().describeAcls(AclBindingFilter.ANY).values().get())
                    .containsExactly(acls.getFirst());
        }
    }

    @Test
    void writingCreatesATopicOnlyForThoseWhoMayCreateIt() throws Exception {
        try (var broker = withAnn("on", "ALLOW WRITE TOPIC *", "ALLOW CREATE TOPIC hers");
                var producer = broker.producer("ann", Map.of());
                Wire json = broker.plain()) {
            producer.send(record("hers")).get();
            assertThatThrownBy(() -> producer.send(record("other")).get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            json.logIn("ann", SecuredBroker.password("ann"));
            assertThat(
                            json.json(
                                    "{\"id\":1,\"type\":\"Produce\",\"topic\":\"other\",\"text\":\"a\",\"acks\":1}"))
                    .contains("not allowed to CREATE topic other");
            assertThat(json.ask(new DescribeTopic.Request("other", true)))
                    .asString()
                    .contains("not allowed to CREATE");
            assertThat(broker.admin().listTopics().names().get())
                    .containsOnly("orders", "orphans", "hers");
        }
    }

    @Test
    void aPatternMatchesOnlyTheTopicsThatTheMemberMaySee() throws Exception {
        try (var broker = withAnn("on", "ALLOW READ TOPIC orders", "ALLOW READ GROUP billing");
                var consumer =
                        broker.consumer(
                                "ann",
                                Map.of("group.id", "billing", "group.protocol", "consumer"))) {
            consumer.subscribe(new SubscriptionPattern("or.*"));
            while (consumer.assignment().isEmpty()) {
                consumer.poll(Duration.ofMillis(50));
            }
            assertThat(broker.admin().describeConsumerGroups(List.of("billing")).all().get())
                    .asString()
                    .contains("orders-0")
                    .doesNotContain("orphans");
        }
    }

    @Test
    void aGroupDoesNotTellItsTopicsToWhoeverMaySeeOnlyTheGroup() throws Exception {
        try (var broker =
                        withAnn(
                                "on",
                                "ALLOW DESCRIBE TOPIC orders",
                                "ALLOW DESCRIBE GROUP billing");
                var consumer =
                        broker.consumer(
                                "admin",
                                Map.of("group.id", "billing", "group.protocol", "consumer"));
                Admin ann = Admin.create(broker.client("ann"));
                Wire json = broker.plain()) {
            consumer.subscribe(List.of("orders", "orphans"));
            while (consumer.assignment().size() < 2) {
                consumer.poll(Duration.ofMillis(50));
            }
            consumer.assignment().forEach(consumer::position);
            consumer.commitSync();
            assertThat(
                            ann.listConsumerGroupOffsets("billing")
                                    .partitionsToOffsetAndMetadata()
                                    .get())
                    .containsOnlyKeys(new TopicPartition("orders", 0));
            assertThatThrownBy(() -> ann.describeConsumerGroups(List.of("billing")).all().get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            json.logIn("ann", SecuredBroker.password("ann"));
            assertThat(json.ask(new DescribeGroup.Request("billing")))
                    .asString()
                    .contains("orders")
                    .doesNotContain("orphans");
        }
    }

    @Test
    void aHiddenTransactionIsCountedSoThatNobodyTakesItForHanging() throws Exception {
        try (var broker = withAnn("on");
                var producer = broker.producer("admin", Map.of("transactional.id", "till"));
                Wire json = broker.plain()) {
            producer.initTransactions();
            assertThat(json.ask(new ListTransactions.Request(true)))
                    .hasFieldOrPropertyWithValue("omitted", 1);
        }
    }

    @Test
    void answersTellWhatTheCallerMayDo() throws Exception {
        try (var broker =
                        withAnn(
                                "on",
                                "ALLOW READ TOPIC orders",
                                "ALLOW ALTER_CONFIGS CLUSTER kafka-cluster");
                Admin ann = Admin.create(broker.client("ann"))) {
            assertThat(
                            ann.describeTopics(
                                            List.of("orders"),
                                            new DescribeTopicsOptions()
                                                    .includeAuthorizedOperations(true))
                                    .allTopicNames()
                                    .get()
                                    .values())
                    .flatMap(topic -> topic.authorizedOperations())
                    .containsOnly(AclOperation.READ, AclOperation.DESCRIBE);
            assertThat(
                            ann.describeCluster(
                                            new DescribeClusterOptions()
                                                    .includeAuthorizedOperations(true))
                                    .authorizedOperations()
                                    .get())
                    .containsOnly(AclOperation.ALTER_CONFIGS, AclOperation.DESCRIBE_CONFIGS);
        }
    }

    @Test
    void onTrialAllIsDoneAndWhatWouldBeRefusedIsLogged() throws Exception {
        try (var broker = withAnn("trial");
                var producer = broker.producer("ann", Map.of())) {
            producer.send(record("fresh")).get();
            assertThat(broker.audit.lines())
                    .contains(
                            line("would-refuse", "ann", "CREATE", "topic fresh"),
                            line("would-refuse", "ann", "WRITE", "topic fresh"));
        }
    }

    @Test
    void electionsAreAuditedInBothProtocols() throws Exception {
        try (var broker = withAnn("on");
                Wire json = broker.plain()) {
            broker.admin().electLeaders(ElectionType.PREFERRED, null).partitions().get();
            json.logIn("admin", SecuredBroker.password("admin"));
            json.ask(new ElectLeaders.Request(Optional.of("orders"), OptionalInt.empty(), true));

            assertThat(broker.audit.lines())
                    .contains(
                            line("changed", "admin", "preferred election", "all topics"),
                            line("changed", "admin", "unclean election", "topic orders"));
        }
    }

    @Test
    void eachChangeLeavesALineWithoutValues() throws Exception {
        try (var broker = withAnn("on", "ALLOW READ GROUP billing")) {
            Admin admin = broker.admin();
            admin.createTopics(List.of(new NewTopic("fresh", 1, (short) 1))).all().get();
            admin.incrementalAlterConfigs(
                            Map.of(
                                    new ConfigResource(ConfigResource.Type.TOPIC, "fresh"),
                                    set("retention.ms"),
                                    new ConfigResource(ConfigResource.Type.BROKER, ""),
                                    set("retention-ms")))
                    .all()
                    .get();
            admin.deleteTopics(List.of("fresh")).all().get();
            assertThat(broker.audit.lines())
                    .filteredOn(line -> line.contains("User:admin"))
                    .containsExactlyInAnyOrder(
                            line("changed", "admin", "set SCRAM-SHA-512", "user ann"),
                            line(
                                    "changed",
                                    "admin",
                                    "add",
                                    "ACL allow User:ann from * to READ GROUP billing"),
                            line("changed", "admin", "create", "topic fresh"),
                            line(
                                    "changed",
                                    "admin",
                                    "change configs [retention.ms]",
                                    "topic fresh"),
                            line(
                                    "changed",
                                    "admin",
                                    "change configs [retention-ms]",
                                    "all brokers"),
                            line("changed", "admin", "delete", "topic fresh"));
        }
    }

    private static List<AlterConfigOp> set(String config) {
        return List.of(
                new AlterConfigOp(new ConfigEntry(config, "123456"), AlterConfigOp.OpType.SET));
    }

    private SecuredBroker withAnn(String acls, String... rules) throws Exception {
        var broker =
                new SecuredBroker(
                        folder, "acls=" + acls, "group-consumer-heartbeat-interval-ms=100");
        broker.addUser("ann");
        broker.addAcls("ann", List.of(rules));
        broker.topic("orders");
        broker.topic("orphans");
        return broker;
    }

    private static ProducerRecord<byte[], byte[]> record(String topic) {
        return new ProducerRecord<>(topic, new byte[1]);
    }

    private static String line(String outcome, String user, String what, String on) {
        return "{\"outcome\":\"%s\",\"who\":\"User:%s\",\"from\":\"127.0.0.1\",\"what\":\"%s\",\"on\":\"%s\"}"
                .formatted(outcome, user, what, on);
    }
}
