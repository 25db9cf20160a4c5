package io.mlog.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.fixtures.TestIssuer;
import io.mlog.model.Acl;
import io.mlog.model.ErrorCode;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.RoleMember;
import io.mlog.protocol.AlterAcls;
import io.mlog.protocol.AlterRoles;
import io.mlog.protocol.Authenticate;
import io.mlog.protocol.DescribeCaller;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.ForwardGroups;
import io.mlog.protocol.ForwardSchemaChange;
import io.mlog.protocol.ListRoles;
import io.mlog.protocol.RpcResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Groups and roles on one broker: open connections, explanations, spelling and memory. */
@Timeout(120)
@Tag("long")
final class GroupAccessTest {
    private static TestIssuer issuer;
    private static SecuredBroker broker;
    private static Wire admin;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        issuer = new TestIssuer();
        broker =
                new SecuredBroker(
                        directory,
                        64 << 20,
                        issuer.settings(
                                "acls=on",
                                "plain-without-tls=true",
                                "super-users=User:admin;Group:ops"));
        admin = broker.plain();
        admin.logIn("admin", SecuredBroker.password("admin"));
    }

    @AfterAll
    static void stop() throws Exception {
        admin.close();
        broker.close();
        issuer.close();
    }

    @Test
    void aWaitingFetchGetsNoRecordAfterItsUserHasLeftTheGroup() throws Exception {
        broker.topic("left");
        broker.addAcls("Group:left", List.of("ALLOW READ TOPIC left"));
        var fetch =
                new FetchRequestData()
                        .setMaxWaitMs(30_000)
                        .setMinBytes(1)
                        .setTopics(
                                List.of(
                                        new FetchRequestData.FetchTopic()
                                                .setTopic("left")
                                                .setPartitions(
                                                        List.of(
                                                                new FetchRequestData
                                                                                .FetchPartition()
                                                                        .setPartitionMaxBytes(
                                                                                1000)))));
        try (Wire json = as("ann", "left");
                Wire kafka = broker.plain().withToken(issuer.token("ann", "left"), true)) {
            json.send(new FetchBatch.Request("left", 0, 0, 1, 1000, 30_000, false));
            json.withToken(issuer.token("ann"), false);
            RequestHeader sent = kafka.send(fetch, 12);
            // These responses follow that of the fetch. The denial shows that the broker has taken
            // the requests.
            kafka.send(new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"), 1);
            kafka.send(
                    new SaslAuthenticateRequestData()
                            .setAuthBytes(
                                    BearerExchange.messageWith(issuer.token("ann"))
                                            .getBytes(UTF_8)),
                    1);
            kafka.send(
                    new MetadataRequestData()
                            .setTopics(
                                    List.of(
                                            new MetadataRequestData.MetadataRequestTopic()
                                                    .setName("hidden"))),
                    9);
            Await.eventually(() ->
                    broker.audit.lines().stream().anyMatch(line -> line.contains("topic hidden")));

            assertThat(produce(admin, "left")).contains("\"offset\":0");

            assertThat(((ErrorResponse) json.response()).code())
                    .isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
            assertThat(kafka.receive(sent).errorCounts())
                    .containsKey(Errors.TOPIC_AUTHORIZATION_FAILED);
        }
    }

    @Test
    void aRoleAppliesToOpenConnectionsAndItsDenialIsExplained() throws Exception {
        broker.topic("pay");
        broker.addAcls("Role:payers", List.of("ALLOW WRITE TOPIC pay"));
        broker.addAcls("Role:leavers", List.of("DENY ALL TOPIC pay"));
        RoleMember leaver = new RoleMember("leavers", "User:bob");
        try (Wire bob = as("bob", "/eng/pay")) {
            assertThat(produce(bob, "pay"))
                    .contains("an administrator can add an ACL", "a member of Group:/eng/pay");
            alter(List.of(new RoleMember("payers", "Group:/eng/pay")), List.of());
            assertThat(produce(bob, "pay")).contains("\"offset\":0");

            alter(List.of(leaver), List.of());
            assertThat(produce(bob, "pay"))
                    .contains(
                            "the deciding ACL is 'deny Role:leavers",
                            "Group:/eng/pay, Role:leavers, Role:payers");
            assertThat(bob.ask(new FetchBatch.Request("pay", 0, 0, 1, 1000, 0, false)))
                    .isInstanceOf(ErrorResponse.class);
            assertThat(bob.ask(new DescribeCaller.Request()))
                    .isEqualTo(
                            new DescribeCaller.Response(
                                    "User:bob",
                                    List.of("Group:/eng/pay"),
                                    List.of("Role:leavers", "Role:payers"),
                                    false));

            alter(List.of(), List.of(leaver));
            assertThat(produce(bob, "pay")).contains("\"offset\":1");
        }
        assertThat(broker.audit.lines())
                .anyMatch(line ->
                        line.contains(
                                "\"what\":\"add\",\"on\":\"member User:bob of role leavers\""))
                .anyMatch(line ->
                        line.contains(
                                "\"on\":\"topic pay\",\"memberOf\":\"Group:/eng/pay, Role:leavers, Role:payers\",\"acl\":\"deny Role:leavers"));
    }

    @Test
    void aGroupCanBeASuperUserButNoClaimYieldsARole() throws Exception {
        broker.addAcls("Role:admins", List.of("ALLOW ALL CLUSTER kafka-cluster"));
        try (Wire ops = as("cem", "ops");
                Wire other = as("dan", "admins", "Role:admins", "Ops")) {
            assertThat(ops.ask(new ListRoles.Request())).isInstanceOf(ListRoles.Response.class);
            assertThat(((ErrorResponse) other.ask(new ListRoles.Request())).code())
                    .isEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
        }
    }

    @Test
    void onlyABrokerCanForwardGroups() throws Exception {
        var groups = new ForwardGroups.Request(List.of("Group:ops"));
        try (Wire user = as("eve");
                Wire anonymous = broker.plain();
                Wire node = broker.plain()) {
            for (Wire wire : List.of(user, anonymous, admin)) {
                assertThat(((ErrorResponse) wire.ask(groups)).code())
                        .isEqualTo(ErrorCode.ILLEGAL_SASL_STATE);
            }
            var change =
                    new ForwardSchemaChange.Request(
                            "PUT",
                            "/config",
                            "{\"compatibility\":\"NONE\"}",
                            new Authenticate.OnBehalfOf("User:admin", "127.0.0.1"),
                            groups.groups());
            assertThat(((ForwardSchemaChange.Response) user.ask(change)).status()).isEqualTo(403);
            node.logIn("mlog-node", SecuredBroker.CLUSTER_KEY, change.onBehalfOf());
            assertThat(node.ask(groups)).isInstanceOf(ForwardGroups.Response.class);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    User:Group:eng     | use the option --principal
                    User:Role:billing  | use the option --principal
                    User:ann\u00A0lee   | type it again: 'ann lee'
                    User:ann\u200B      | type it again: 'ann'
                    Group:eng\u00A0     | type the name again: 'eng'
                    Group: eng         | type the name again: 'eng'
                    Group:*            | no wildcard
                    """)
    void aPrincipalThatWouldMatchNobodyIsRejected(String principal, String advice)
            throws Exception {
        Acl acl =
                new Acl(
                        ResourceType.TOPIC,
                        "orders",
                        false,
                        principal,
                        Acl.ANY,
                        Operation.READ,
                        false);

        assertThat(admin.ask(new AlterAcls.Request(List.of(acl), List.of())))
                .asString()
                .contains(advice);
        assertThat(alter(List.of(new RoleMember("spelled", principal)), List.of()))
                .asString()
                .contains(advice);
        assertThat(admin.ask(new AlterAcls.Request(List.of(), List.of(acl))))
                .as("a stored one can be removed")
                .isInstanceOf(AlterAcls.Response.class);
    }

    @Test
    void groupsDrawOnTheBudgetAndEqualListsCountOnce() throws Exception {
        List<Wire> open = new ArrayList<>();
        try {
            for (int i = 0; i < 20; i++) {
                open.add(as("same" + i, largeGroups(0)));
            }
            RpcResponse response;
            do {
                open.add(broker.plain());
                response =
                        open.getLast()
                                .authenticate(
                                        "OAUTHBEARER",
                                        BearerExchange.messageWith(
                                                issuer.token("many", largeGroups(open.size()))));
            } while (response instanceof Authenticate.Response && open.size() < 40);

            assertThat(((ErrorResponse) response).code().retriable()).isTrue();
            assertThat(response).asString().contains("raise MLOG_HEAP");
            open.add(as("without-groups"));
        } finally {
            for (Wire wire : open) {
                wire.close();
            }
        }
        Await.eventually(
                "the release of the memory",
                () -> {
                    try (Wire wire = broker.plain()) {
                        return wire.authenticate(
                                        "OAUTHBEARER",
                                        BearerExchange.messageWith(
                                                issuer.token("many", largeGroups(99))))
                                instanceof Authenticate.Response;
                    }
                });
    }

    private static String[] largeGroups(int variant) {
        return IntStream.range(0, 200)
                .mapToObj(i -> variant + "-" + i + "g".repeat(300))
                .toArray(String[]::new);
    }

    private static Wire as(String user, String... groups) throws IOException {
        return broker.plain().withToken(issuer.token(user, groups), false);
    }

    private static RpcResponse alter(List<RoleMember> add, List<RoleMember> remove)
            throws IOException {
        return admin.ask(new AlterRoles.Request(add, remove, List.of(), List.of(), false));
    }

    private static String produce(Wire wire, String topic) throws IOException {
        return wire.json(
                "{\"id\":1,\"type\":\"Produce\",\"topic\":\"%s\",\"text\":\"a\",\"acks\":1}"
                        .formatted(topic));
    }
}
