package io.mlog.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.HostPort;
import io.mlog.protocol.AlterConfigs;
import io.mlog.systemtests.clients.ShareMember.Delivery;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.Logins;
import io.mlog.systemtests.harness.SecureFiles;
import io.mlog.systemtests.harness.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kafka's share consumer on three brokers with TLS, SASL and ACLs. The user {@code app} may do
 * everything with topics and groups that a test does not deny.
 */
@Timeout(300)
class SecureShareGroupsTest {
    private static final int BROKERS = 3;
    private static final int COUNT = 100;
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir static Path folder;
    private static TestCluster cluster;
    private static Logins logins;
    private static Admin superUser;
    private static Scene scene;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.in(folder, BROKERS);
        logins = Logins.securing(folder.resolve("security"), cluster);
        cluster.start();
        logins.admit();
        superUser = Admin.create(logins.files().kafka(SecureFiles.ADMIN));
        scene = new Scene(cluster.addresses(), BROKERS, folder.resolve("rows"));
    }

    @AfterAll
    static void stop() {
        try (var _ = cluster;
                var _ = logins;
                var _ = superUser;
                var _ = scene) {
            // Closes those that were started.
        }
    }

    @Test
    void readPermissionOnTheGroupAndTheTopicIsEnoughAlsoForDeadLetters() throws Exception {
        Stage stage = filled("allowed");
        stage.createTopic(
                new NewTopic("dlq.allowed", 1, stage.replicas())
                        .configs(Map.of("errors.deadletterqueue.group.enable", "true")));
        ShareGroup group =
                ShareGroup.of(stage)
                        .configure(Map.of("errors.deadletterqueue.topic.name", "dlq.allowed"));
        logins.files().security("add-client", "--name", "worker").ok();
        acl(
                "CN=worker",
                AclPermissionType.ALLOW,
                stage.name(),
                ResourceType.GROUP,
                ResourceType.TOPIC);

        try (ShareMember member = member(stage, logins.files().kafka("worker"))) {
            assertThat(
                            member.process(
                                    BROKERS * COUNT,
                                    each ->
                                            each.offset() == 0
                                                    ? AcknowledgeType.REJECT
                                                    : AcknowledgeType.ACCEPT))
                    .doesNotHaveDuplicates()
                    .extracting(Delivery::count)
                    .containsOnly(1);
        }
        group.awaitLag(0);
        assertThat(
                        stage.admin()
                                .listOffsets(
                                        Map.of(
                                                new TopicPartition("dlq.allowed", 0),
                                                OffsetSpec.latest()))
                                .all()
                                .get()
                                .values())
                .singleElement()
                .satisfies(end -> assertThat(end.offset()).isEqualTo(BROKERS));
    }

    @Test
    void everyBrokerChecksADeadLetterConfigAgainstTheTopicsOfTheGroup() throws Exception {
        Stage stage = filled("configured");
        try (ShareMember member = member(stage, Map.of())) {
            member.process(1, _ -> AcknowledgeType.ACCEPT);
        }
        logins.files().security("add-client", "--name", "tuner").ok();
        logins.files()
                .mlog(
                        "acl",
                        "add",
                        "--user=CN=tuner",
                        "--operation=write,alter_configs",
                        "--topic=*",
                        "--group=*")
                .ok();
        var change =
                new AlterConfigs.Request(
                        Optional.empty(),
                        Optional.of(stage.group()),
                        Map.of("errors.deadletterqueue.topic.name", Optional.of("dlq.tuner")));

        for (int node = 1; node <= BROKERS; node++) {
            var address = new HostPort("127.0.0.1", cluster.node(node).rpcPort());
            try (AdminClient tuner =
                    AdminClient.connect(
                            logins.files()
                                    .connection("tuner")
                                    .addresses(List.of(address))
                                    .build())) {
                Await.until(
                        LIMIT,
                        "the denial by " + address,
                        () ->
                                String.valueOf(catchThrowable(() -> tuner.alterConfigs(change)))
                                        .endsWith("--operation READ --topic " + stage.topic()));
            }
        }
    }

    @Test
    void aDeniedGroupDeliversNothing() throws Exception {
        Stage stage = filled("denied-group");
        acl("app", AclPermissionType.DENY, stage.group(), ResourceType.GROUP);

        try (ShareMember member = member(stage, Map.of())) {
            assertThatThrownBy(() -> member.process(1, _ -> AcknowledgeType.ACCEPT))
                    .isInstanceOf(GroupAuthorizationException.class);
        }
    }

    @Test
    void aDeniedTopicDeliversNothing() throws Exception {
        Stage stage = filled("denied-topic");
        acl("app", AclPermissionType.DENY, stage.topic(), ResourceType.TOPIC);

        try (ShareMember member = member(stage, Map.of())) {
            assertThatThrownBy(() -> member.process(1, _ -> AcknowledgeType.ACCEPT))
                    .isInstanceOf(TopicAuthorizationException.class);
        }
    }

    @Test
    void onlyAConsumerOverItsByteRateIsThrottled() throws Exception {
        var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "limited"));
        var rate = new ClientQuotaAlteration.Op("consumer_byte_rate", 1000.0);
        superUser
                .alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(rate))))
                .all()
                .get();

        assertThat(reportedThrottleMs("unlimited")).isZero();
        assertThat(reportedThrottleMs("limited")).isPositive();
    }

    private static double reportedThrottleMs(String clientId) throws Exception {
        Stage stage = filled(clientId);
        try (ShareMember member = member(stage, Map.of("client.id", clientId))) {
            member.process(BROKERS * COUNT, _ -> AcknowledgeType.ACCEPT);
            return member.consumer().metrics().entrySet().stream()
                    .filter(metric -> metric.getKey().name().equals("fetch-throttle-time-max"))
                    .mapToDouble(metric -> (Double) metric.getValue().metricValue())
                    .max()
                    .orElseThrow();
        }
    }

    private static Stage filled(String name) throws Exception {
        Stage stage = scene.stage(name);
        stage.createTopic(BROKERS);
        ShareGroup.of(stage).configure(Map.of());
        stage.fill(BROKERS, COUNT);
        return stage;
    }

    private static ShareMember member(Stage stage, Map<String, Object> settings) {
        return new ShareMember(stage.addresses(), stage.group(), stage.topic(), settings);
    }

    /** Allows or denies READ on a name without ACLs, and waits until every broker has each ACL. */
    private static void acl(
            String user, AclPermissionType permission, String name, ResourceType... types)
            throws Exception {
        var entry = new AccessControlEntry("User:" + user, "*", AclOperation.READ, permission);
        for (ResourceType type : types) {
            var resource = new ResourcePattern(type, name, PatternType.LITERAL);
            superUser.createAcls(List.of(new AclBinding(resource, entry))).all().get();
        }
        Pattern quoted = Pattern.compile("\"" + name + "\"", Pattern.LITERAL);
        for (int node = 1; node <= BROKERS; node++) {
            int port = cluster.node(node).rpcPort();
            Await.until(
                    LIMIT,
                    "the ACLs on port " + port,
                    () -> {
                        String acls = JsonRpc.call(port, "{\"id\":1,\"type\":\"ListAcls\"}");
                        return quoted.matcher(acls).results().count() >= types.length;
                    });
        }
    }
}
