package io.mlog.broker.security;

import static io.mlog.broker.security.SecuredBroker.password;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.config.BrokerConfig;
import io.mlog.core.access.AccessImage;
import io.mlog.core.access.UserGroups;
import io.mlog.fixtures.Unused;
import io.mlog.model.ScramMechanism;
import io.mlog.protocol.Authenticate;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.ListTopics;
import io.mlog.protocol.NodeLogin;
import io.mlog.protocol.ScramClient;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logins by SASL, right and wrong, in both protocols. */
@Tag("long")
final class LoginTest {
    private static final ListTopics.Request LIST = new ListTopics.Request();

    private static SecuredBroker broker;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        broker = new SecuredBroker(folder, "login=required");
        broker.addUser("ann");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"})
    void kafkasClientGetsInWithThePasswordAndHearsTheSameOfAWrongOneAsOfAnUnknownUser(
            String mechanism) throws Exception {
        try (Admin admin = Admin.create(broker.client(mechanism, "admin", password("admin")))) {
            assertThat(admin.describeCluster().nodes().get()).hasSize(1);
        }
        for (String user : List.of("admin", "nobody")) {
            try (Admin admin = Admin.create(broker.client(mechanism, user, "a-guess"))) {
                assertThatThrownBy(() -> admin.listTopics().names().get())
                        .cause()
                        .isInstanceOf(SaslAuthenticationException.class)
                        .hasMessage("invalid user name or password");
            }
        }
        assertThat(broker.audit.lines())
                .anyMatch(line ->
                        line.contains(
                                "\"who\":\"User:nobody\",\"from\":\"127.0.0.1\",\"what\":\"login\""))
                .noneMatch(line -> line.contains("a-guess"));
    }

    @Test
    void anUnknownUserHasASaltOfItsOwnThatStaysAndLooksReal() throws Exception {
        assertThat(salt("nobody")).isEqualTo(salt("nobody")).isNotEqualTo(salt("nobody else"));
        assertThat(List.of(salt("nobody"), salt("ann"), salt("admin")))
                .allMatch(salt -> salt.matches("[0-9a-z]{18,26}"));
    }

    private static String salt(String user) throws IOException {
        try (Wire wire = broker.plain()) {
            String challenge =
                    ((Authenticate.Response)
                                    wire.authenticate("SCRAM-SHA-512", "n,,n=" + user + ",r=x"))
                            .token()
                            .utf8();
            return new String(
                    Base64.getDecoder().decode(challenge.replaceAll(".*,s=|,i=4096", "")), UTF_8);
        }
    }

    @Test
    void aRecordedLoginCannotBePlayedAgain() throws Exception {
        ScramClient scram = new ScramClient(ScramMechanism.SHA_512, "ann", _ -> password("ann"));
        String first = new String(scram.first(), UTF_8);
        try (Wire wire = broker.plain();
                Wire again = broker.plain()) {
            String proof =
                    new String(
                            scram.proof(
                                    ((Authenticate.Response)
                                                    wire.authenticate("SCRAM-SHA-512", first))
                                            .token()
                                            .toByteArray()),
                            UTF_8);
            assertThat(wire.ask(LIST)).as("half a login").isInstanceOf(ErrorResponse.class);
            assertThat(wire.authenticate("SCRAM-SHA-512", proof))
                    .isInstanceOf(Authenticate.Response.class);
            again.authenticate("SCRAM-SHA-512", first);
            assertThat(again.authenticate("SCRAM-SHA-512", proof))
                    .isInstanceOf(ErrorResponse.class);
            again.awaitClosed();
        }
    }

    @Test
    void beforeALoginKafkasRequestsAreNotServed() throws Exception {
        for (ApiKeys api : ApiKeys.brokerApis()) {
            if (api.hasValidVersion()
                    && api != ApiKeys.API_VERSIONS
                    && !api.name.startsWith("Sasl")) {
                try (Wire wire = broker.plain()) {
                    assertThatThrownBy(
                                    () ->
                                            wire.ask(
                                                    KafkaSamples.of(
                                                            api, api.oldestVersion(), Map.of()),
                                                    api.oldestVersion()),
                                    api.name)
                            .isInstanceOf(EOFException.class);
                }
            }
        }
    }

    @Test
    void withoutTlsNoPasswordIsTakenInClear() throws Exception {
        try (Wire wire = broker.plain()) {
            assertThat(wire.ask(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1).data())
                    .isEqualTo(
                            new SaslHandshakeResponseData()
                                    .setErrorCode(Errors.UNSUPPORTED_SASL_MECHANISM.code())
                                    .setMechanisms(List.of("SCRAM-SHA-256", "SCRAM-SHA-512")));
        }
    }

    @Test
    void afterTheFirstVersionOfTheHandshakeTokensAreBare() throws Exception {
        ScramClient scram = new ScramClient(ScramMechanism.SHA_512, "ann", _ -> password("ann"));
        try (Wire wire = broker.plain()) {
            wire.ask(new SaslHandshakeRequestData().setMechanism("SCRAM-SHA-512"), 0);
            scram.verify(wire.ask(scram.proof(wire.ask(scram.first()))));
            assertThat(wire.ask(new MetadataRequestData(), 9))
                    .asString()
                    .contains(broker.server.clusterId());
        }
    }

    @Test
    void aChallengeDoesNotKeepAnOldPasswordAlive() throws Exception {
        broker.addUser("cleo");
        ScramClient scram = new ScramClient(ScramMechanism.SHA_512, "cleo", _ -> password("cleo"));
        try (Wire wire = broker.plain()) {
            var challenge =
                    (Authenticate.Response)
                            wire.authenticate("SCRAM-SHA-512", new String(scram.first(), UTF_8));
            broker.addUser("cleo");
            assertThat(
                            wire.authenticate(
                                    "SCRAM-SHA-512",
                                    new String(
                                            scram.proof(challenge.token().toByteArray()), UTF_8)))
                    .isInstanceOf(ErrorResponse.class);
        }
    }

    @Test
    void oneHostCannotFillTheQueueOfLogins() {
        CompletableFuture<Exchange.Outcome> checked = new CompletableFuture<>();
        Exchange slow = _ -> checked.join();
        try (var logins =
                new Logins(
                        BrokerConfig.ofFlags().security(),
                        new Passwords(List.of(), () -> AccessImage.EMPTY),
                        Optional.empty(),
                        Optional.empty(),
                        new AuditLog(_ -> {}, () -> 0),
                        () -> 0,
                        Unused.workers())) {
            for (int i = 0; i < Logins.MAX_WAITING_OF_HOST; i++) {
                assertThat(logins.step(slow, new byte[0], "a")).isNotDone();
            }
            assertThat(logins.step(slow, new byte[0], "a").join())
                    .isInstanceOf(Exchange.Undecided.class)
                    .asString()
                    .contains("too many authentication attempts");
            var ofAnother = logins.step(slow, new byte[0], "b");
            checked.complete(new Exchange.Vouched(UserGroups.of("User:ann"), 1));
            assertThat(List.of(ofAnother.join(), logins.step(slow, new byte[0], "a").join()))
                    .containsOnly(checked.join());
        }
    }

    @Test
    void aCorrectPasswordNeverFailsHoweverManyLoginsWait() throws Exception {
        byte[] token = ("\0admin\0" + password("admin")).getBytes(UTF_8);
        // One context resumes its TLS session, which is cheaper than a full handshake.
        SSLContext context = SelfSigned.named("broker").trustedBy();
        List<Wire> wires = new ArrayList<>();
        try {
            for (int i = 0; i < Logins.MAX_WAITING_OF_HOST + 150; i++) {
                wires.add(broker.tls(context));
                wires.getLast().ask(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1);
            }
            List<RequestHeader> sent = new ArrayList<>();
            for (Wire wire : wires) {
                sent.add(wire.send(new SaslAuthenticateRequestData().setAuthBytes(token), 1));
            }
            int authenticated = 0;
            for (int i = 0; i < wires.size(); i++) {
                try {
                    assertThat(wires.get(i).receive(sent.get(i)).errorCounts())
                            .containsOnlyKeys(Errors.NONE);
                    authenticated++;
                } catch (IOException closed) {
                    // Clients connect again after this.
                }
            }
            assertThat(authenticated).isGreaterThanOrEqualTo(Logins.MAX_WAITING_OF_HOST);
        } finally {
            for (Wire wire : wires) {
                wire.close();
            }
        }
    }

    @Test
    void stepsOutOfOrderAreRefused() throws Exception {
        try (Wire wire = broker.plain()) {
            var handshake = new SaslHandshakeRequestData().setMechanism("SCRAM-SHA-256");
            assertThat(wire.ask(new SaslAuthenticateRequestData(), 2).errorCounts())
                    .containsOnlyKeys(Errors.ILLEGAL_SASL_STATE);
            wire.ask(handshake, 1);
            assertThat(wire.ask(handshake, 1).errorCounts())
                    .containsOnlyKeys(Errors.ILLEGAL_SASL_STATE);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 16_000, 17_000, 20_000_000})
    void aTokenOfAnySizeIsRefusedAndLetsNobodyIn(int size) throws Exception {
        for (String mechanism : List.of("PLAIN", "SCRAM-SHA-256")) {
            try (Wire wire = broker.tls()) {
                wire.ask(new SaslHandshakeRequestData().setMechanism(mechanism), 1);
                byte[] token =
                        ("n,,n=" + "=2C".repeat(size / 3)).substring(0, size).getBytes(UTF_8);
                assertThat(
                                wire.ask(new SaslAuthenticateRequestData().setAuthBytes(token), 1)
                                        .errorCounts())
                        .containsOnlyKeys(
                                size > ConnectionLogin.MAX_BYTES
                                        ? Errors.POLICY_VIOLATION
                                        : Errors.SASL_AUTHENTICATION_FAILED);
                assertThatThrownBy(() -> wire.ask(new MetadataRequestData(), 9))
                        .isInstanceOf(IOException.class);
            }
        }
    }

    @Test
    void aConnectionKeepsItsUser() throws Exception {
        try (Wire wire = broker.plain()) {
            wire.logIn("ann", password("ann"));
            assertThat(wire.logIn("ann", password("ann")))
                    .isInstanceOf(Authenticate.Response.class);
            assertThat(wire.logIn("admin", password("admin")))
                    .asString()
                    .contains("user of a connection cannot change");
            wire.awaitClosed();
        }
    }

    @Test
    void onlyTheClusterKeyActsOnBehalfOfOthers() throws Exception {
        var ben = new Authenticate.OnBehalfOf("User:ben", "10.0.0.7");
        try (Wire node = broker.plain();
                Wire admin = broker.plain()) {
            assertThat(node.logIn(NodeLogin.USER, SecuredBroker.CLUSTER_KEY, ben))
                    .hasFieldOrPropertyWithValue("principal", "User:ben");
            assertThat(admin.logIn("admin", password("admin"), ben))
                    .asString()
                    .contains("only a broker");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "trial"})
    void evenWithoutAclsAUserDoesNotPassForABroker(String acls, @TempDir Path folder)
            throws Exception {
        try (var lenient = new SecuredBroker(folder, "login=required", "acls=" + acls);
                Wire wire = lenient.tls(SelfSigned.named("client"))) {
            var asFollower =
                    new FetchRequestData()
                            .setSessionEpoch(-1)
                            .setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(2));
            assertThat(wire.ask(asFollower, 17).errorCounts())
                    .containsOnlyKeys(Errors.CLUSTER_AUTHORIZATION_FAILED);
        }
    }

    @Test
    void theConnectionsOfADeletedUserAreServedNoMore() throws Exception {
        String user = "Zoë, a=b";
        broker.addUser(user);
        try (Wire wire = broker.plain()) {
            wire.logIn(user, password(user));
            assertThat(wire.ask(LIST)).isInstanceOf(ListTopics.Response.class);
            var mechanism =
                    broker.admin()
                            .describeUserScramCredentials()
                            .description(user)
                            .get()
                            .credentialInfos()
                            .getFirst()
                            .mechanism();
            broker.admin()
                    .alterUserScramCredentials(
                            List.of(new UserScramCredentialDeletion(user, mechanism)))
                    .all()
                    .get();
            assertThat(wire.ask(LIST)).asString().contains("the user has been deleted");
            broker.addUser(user);
            assertThat(wire.ask(LIST))
                    .as("with a new user of that name")
                    .isInstanceOf(ErrorResponse.class);
        }
    }

    @Test
    void kafkasClientLogsInAgainOnTheSameConnection(@TempDir Path folder) throws Exception {
        try (var brief = new SecuredBroker(folder, "login=required", "login-lifetime-ms=1000");
                var producer = brief.producer("admin", Map.of());
                Wire lazy = brief.plain()) {
            brief.topic("idle");
            lazy.logIn("admin", password("admin"));
            lazy.send(new FetchBatch.Request("idle", 0, 0, 1, 1000, 30_000, false));
            while (producer.metrics().values().stream()
                    .noneMatch(metric ->
                            metric.metricName().name().equals("successful-reauthentication-total")
                                    && (double) metric.metricValue() >= 3)) {
                producer.send(new ProducerRecord<>("orders", new byte[1])).get();
            }
            producer.send(new ProducerRecord<>("idle", new byte[1])).get();
            assertThat(lazy.response())
                    .as("a waiting fetch")
                    .asString()
                    .contains("authenticate again");
            assertThat(lazy.ask(LIST)).asString().contains("authenticate again");
        }
    }

    @Test
    void whoTalksWithoutLoggingInIsClosed(@TempDir Path folder) throws Exception {
        try (var strict =
                        new SecuredBroker(folder, "login=required", "connections-max-idle-ms=300");
                Wire wire = strict.plain()) {
            assertThatThrownBy(
                            () -> {
                                while (!Thread.interrupted()) {
                                    wire.ask(LIST);
                                }
                            })
                    .isInstanceOf(IOException.class);
        }
    }
}
