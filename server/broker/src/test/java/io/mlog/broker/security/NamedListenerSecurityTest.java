package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.config.BrokerConfig;
import io.mlog.config.JaasOptions;
import io.mlog.config.Secret;
import io.mlog.core.access.UserGroups;
import io.mlog.fixtures.Unused;
import io.mlog.model.Operation;
import io.mlog.model.Principals;
import io.mlog.protocol.Authenticate;
import io.mlog.protocol.ListTopics;
import io.mlog.services.memory.MemoryBudget;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** TLS and authentication that differ between the listeners of one broker. */
@Tag("long")
final class NamedListenerSecurityTest {
    private static final ListTopics.Request LIST = new ListTopics.Request();
    private static final String LISTENERS =
            "listeners=INSIDE://127.0.0.1:0,SSL://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0";
    private static final String MAP = "listener-security-protocol-map=inside:plaintext";

    @TempDir Path folder;

    @Test
    void eachListenerEnforcesItsOwnProtocol() throws Exception {
        try (var broker =
                        new SecuredBroker(
                                folder,
                                LISTENERS,
                                MAP,
                                "login=off",
                                "tls=off",
                                "tls-client-certificates=required");
                Wire open = plain(broker, "INSIDE");
                Wire openWithTls = tls(broker, "INSIDE");
                Wire mutual = tls(broker, "SSL", SelfSigned.named("client"));
                Wire withoutCertificate = tls(broker, "SSL");
                Wire withoutTls = plain(broker, "SASL_SSL");
                Wire scram = plain(broker, "SASL_PLAINTEXT");
                Wire both = tls(broker, "SASL_SSL", SelfSigned.named("client"))) {
            assertThat(open.ask(LIST))
                    .isInstanceOf(ListTopics.Response.class)
                    .isEqualTo(mutual.ask(LIST));
            assertThat(open.authenticate("SCRAM-SHA-256", "n,,n=admin,r=1"))
                    .asString()
                    .contains("not enabled");
            assertThatThrownBy(() -> openWithTls.ask(LIST)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> withoutCertificate.ask(LIST)).isInstanceOf(IOException.class);
            assertThat(withoutTls.ask(LIST)).asString().contains("only TLS");
            for (Wire wire : List.of(scram, both)) {
                assertThat(wire.ask(LIST)).asString().contains("authentication is required");
                wire.logIn("admin", SecuredBroker.password("admin"));
                assertThat(wire.ask(LIST)).isInstanceOf(ListTopics.Response.class);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "trial", "on"})
    void onlyTheClusterKeyIdentifiesABrokerOnAnyListener(String acls) {
        BrokerConfig config =
                BrokerConfig.ofFlags(
                        "--listeners=PLAINTEXT://:1,SASL_PLAINTEXT://:2",
                        "--cluster-key=" + SecuredBroker.CLUSTER_KEY,
                        "--super-users=User:ANONYMOUS;User:admin",
                        "--acls=" + acls);
        try (Security security =
                new Security(config, Unused.workers(), MemoryBudget.ofWholeHeap())) {
            assertThat(
                            Stream.of(
                                            Principals.ANONYMOUS,
                                            "User:admin",
                                            "User:other",
                                            Principals.NODE)
                                    .filter(principal ->
                                            security.caller(UserGroups.of(principal), "127.0.0.1")
                                                    .checkCluster(Operation.CLUSTER_ACTION)))
                    .containsExactly(Principals.NODE);
        }
    }

    /** As after the resumption of a TLS session that began on the other listener. */
    @Test
    void aCertificateCountsOnlyWhereItIsRequestedAndIsNeededWhereItIsRequired() {
        BrokerConfig config =
                BrokerConfig.ofFlags(
                        "--listeners=SSL://:1,SASL_SSL://:2",
                        "--cluster-key=" + SecuredBroker.CLUSTER_KEY,
                        "--tls-certificate=unread.pem",
                        "--tls-ca=unread.pem",
                        "--tls-client-certificates=required");
        Optional<Peer.Certificate> shown = Optional.of(new Peer.Certificate("CN=shop", true));
        try (Security security =
                new Security(config, Unused.workers(), MemoryBudget.ofWholeHeap())) {
            assertThat(security.login(new Peer("127.0.0.1", "SSL", true, shown)).isStranger())
                    .isFalse();
            assertThat(
                            security.login(new Peer("127.0.0.1", "SSL", true, Optional.empty()))
                                    .isStranger())
                    .isTrue();
            assertThat(security.login(new Peer("127.0.0.1", "SASL_SSL", true, shown)).isStranger())
                    .isTrue();
        }
    }

    @Test
    void jaasUsersExistOnceTheBrokerServes() throws Exception {
        String password = "with \"quotes\", a comma; and \\";
        String users = "jaas-users=" + JaasOptions.format(Map.of("shop.eu", new Secret(password)));
        try (var broker = new SecuredBroker(folder, "login=required", users);
                Wire right = broker.tls();
                Wire admin = broker.tls()) {
            assertThat(right.authenticate("PLAIN", "\0shop.eu\0" + password))
                    .isInstanceOf(Authenticate.Response.class);
            assertThat(admin.logIn("admin", SecuredBroker.password("admin")))
                    .isInstanceOf(Authenticate.Response.class);
        }
    }

    @Test
    void removingTheControllerMutationRateLeavesTheOtherQuotaChanges() throws Exception {
        ClientQuotaEntity shop = new ClientQuotaEntity(Map.of("user", "shop"));
        try (var broker = new SecuredBroker(folder)) {
            broker.admin()
                    .alterClientQuotas(
                            List.of(
                                    new ClientQuotaAlteration(
                                            shop,
                                            List.of(
                                                    new ClientQuotaAlteration.Op(
                                                            "producer_byte_rate", 5000.0),
                                                    new ClientQuotaAlteration.Op(
                                                            "request_percentage", null),
                                                    new ClientQuotaAlteration.Op(
                                                            "controller_mutation_rate", null)))))
                    .all()
                    .get();

            assertThat(
                            broker.admin()
                                    .describeClientQuotas(ClientQuotaFilter.all())
                                    .entities()
                                    .get())
                    .isEqualTo(Map.of(shop, Map.of("producer_byte_rate", 5000.0)));
        }
    }

    private static int port(SecuredBroker broker, String listener) {
        return broker.server.listeners().stream()
                .filter(each -> each.name().equals(listener))
                .findAny()
                .orElseThrow()
                .address()
                .port();
    }

    private static Wire plain(SecuredBroker broker, String listener) throws IOException {
        return new Wire(new Socket(InetAddress.getLoopbackAddress(), port(broker, listener)));
    }

    private static Wire tls(SecuredBroker broker, String listener, SelfSigned... shown)
            throws Exception {
        return new Wire(
                SelfSigned.named("broker")
                        .trustedBy(shown)
                        .getSocketFactory()
                        .createSocket(InetAddress.getLoopbackAddress(), port(broker, listener)));
    }
}
