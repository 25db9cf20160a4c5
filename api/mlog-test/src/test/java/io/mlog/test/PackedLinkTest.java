package io.mlog.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.protocol.CreateLink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A link loads Kafka's client and its SASL classes by name, and keeps a key on the broker's disk.
 */
@Timeout(180)
class PackedLinkTest {
    @Test
    void aLinkWithTlsAndScramCopiesAcrossARestart() throws Exception {
        try (MlogBroker source =
                        MlogBroker.with().tls().user("link", "secret").topic("orders").start();
                MlogBroker target = MlogBroker.start()) {
            try (AdminClient admin = connect(target.bootstrapServers())) {
                admin.links().create(request(source, false));
            }
            target.restart();
            new Clients(source.clientSettings()).send("orders", "two apples");

            assertThat(new Clients(target).readWithoutGroup("orders"))
                    .containsExactly("two apples");
        }
    }

    @Test
    void severalBrokersWithoutAClusterKeyStoreNoCredentials() throws IOException {
        try (MlogBroker source = MlogBroker.with().tls().user("link", "secret").start();
                MlogCluster target = MlogBroker.with().startCluster(2);
                AdminClient admin = connect(target.bootstrapServers())) {
            assertThat(admin.links().create(request(source, true)).problems())
                    .singleElement()
                    .asString()
                    .contains("cluster-key");
            assertThatThrownBy(() -> admin.links().create(request(source, false)))
                    .hasMessageContaining("cluster-key");
            assertThat(admin.links().list()).isEmpty();
        }
    }

    private static AdminClient connect(String addresses) {
        return AdminClient.connect(ConnectionConfig.builder().addresses(addresses).build());
    }

    private static CreateLink.Request request(MlogBroker source, boolean dryRun)
            throws IOException {
        Path ca = Path.of(String.valueOf(source.clientSettings().get("ssl.truststore.location")));
        Map<String, String> properties =
                Map.of(
                        "security.protocol",
                        "SASL_SSL",
                        "sasl.mechanism",
                        "SCRAM-SHA-256",
                        "sasl.username",
                        "link",
                        "sasl.password",
                        "secret",
                        "ssl.truststore.certificates",
                        Files.readString(ca));
        return new CreateLink.Request(
                "old",
                List.of(source.bootstrapServers()),
                properties,
                List.of(),
                List.of(),
                0,
                false,
                dryRun);
    }
}
