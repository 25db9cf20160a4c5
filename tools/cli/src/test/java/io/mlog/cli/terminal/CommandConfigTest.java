package io.mlog.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.BrokerServer;
import io.mlog.broker.pki.Authority;
import io.mlog.broker.pki.Identity;
import io.mlog.broker.pki.Validity;
import io.mlog.cli.InProcess;
import io.mlog.config.BrokerConfig;
import io.mlog.config.SettingFile;
import io.mlog.config.TrustedCertificates;
import io.mlog.model.HostPort;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands with the files of Kafka's clients, against a broker that requires authentication. */
@Tag("long")
final class CommandConfigTest {
    @TempDir private static Path dir;
    private static BrokerServer broker;

    @BeforeAll
    static void start() throws Exception {
        assertThat(run("security", "init", "--hosts", "127.0.0.1", "--dir", dir.toString()))
                .startsWith("0");
        assertThat(run("security", "add-client", "shop", "--dir", dir.toString())).startsWith("0");
        Identity shop = Identity.read(dir.resolve("clients/shop/client.pem"));
        for (String type : List.of("JKS", "PKCS12")) {
            KeyStore keys = KeyStore.getInstance(type);
            keys.load(null, null);
            keys.setKeyEntry(
                    "shop",
                    shop.key(),
                    (type.equals("JKS") ? "key #1" : "store").toCharArray(),
                    new Certificate[] {shop.certificate()});
            keys.setCertificateEntry("ca", Identity.read(dir.resolve("ca-key.pem")).certificate());
            try (OutputStream out = Files.newOutputStream(dir.resolve(type))) {
                keys.store(out, "store".toCharArray());
            }
        }
        Files.copy(
                dir.resolve("ca.pem"),
                Files.createDirectory(dir.resolve("cas")).resolve("0123abcd.0"));
        // Unlike a generated certificate, this one does not name localhost.
        Files.writeString(
                dir.resolve("node.pem"),
                new Authority(Identity.read(dir.resolve("ca-key.pem")))
                        .issue("CN=node", List.of("127.0.0.1"), Validity.forDays(1))
                        .pem());
        Path config =
                Files.writeString(
                        dir.resolve("mlog.conf"),
                        """
                        bind-addr=127.0.0.1:0
                        raft-addr=127.0.0.1:0
                        rpc-port=0
                        tls-certificate=node.pem # with its key
                        tls-ca=ca.pem
                        tls=optional
                        plain-without-tls=true
                        login=required
                        acls=on
                        cluster-key=a-key-of-more-than-22-characters
                        bootstrap-user=admin:clients/admin/password
                        super-users=User:CN=shop # the operator
                        """);
        broker =
                BrokerServer.start(
                        BrokerConfig.ofFlags(
                                "--config",
                                config.toString(),
                                "--data-dir",
                                dir.resolve("data").toString()));
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "admin/kafka.properties",
                "admin/librdkafka.conf",
                "shop/kafka.properties",
                "shop/librdkafka.conf"
            })
    void generatedFilesWork(String file) {
        assertThat(listUsers(broker.clientAddress(), dir.resolve("clients/" + file)))
                .startsWith("0")
                .contains("admin");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SSL~ssl.truststore.location=JKS~ssl.keystore.location=JKS~ssl.keystore.password=store~ssl.key.password=key #1",
                "SSL~ssl.truststore.location=PKCS12~ssl.truststore.password=store~ssl.keystore.location=PKCS12~ssl.keystore.password=store",
                "SSL~ssl.truststore.certificates=$CA~ssl.keystore.certificate.chain=$SHOP~ssl.keystore.key=$SHOP",
                "sasl_ssl~ssl.ca.location=cas~ssl.enabled.protocols=TLSv1.2,TLSv1~sasl.mechanisms=SCRAM-SHA-512~sasl.username=admin~sasl.password=$PASSWORD",
                "SASL_PLAINTEXT~sasl.mechanism=PLAIN~sasl.jaas.config=M required \\~ username='admin' \\~ password='$PASSWORD';"
            })
    void storesAndMechanismsWork(String lines) throws IOException {
        assertThat(listUsers(broker.clientAddress(), file(lines)))
                .startsWith("0")
                .contains("admin");
    }

    @Test
    void theHostNameIsVerifiedUnlessTheFileTurnsThatOffAndTheCaAlways() throws IOException {
        HostPort other = new HostPort("localhost", broker.clientAddress().port());
        String own = "SSL~ssl.keystore.location=clients/shop/client.pem~";
        String off = "ssl.endpoint.identification.algorithm=~";
        String ca = "ssl.truststore.location=ca.pem";

        assertThat(listUsers(other, file(own + ca))).contains("does not match this host name");
        assertThat(listUsers(other, file(own + off + ca))).startsWith("0");
        assertThat(listUsers(other, file(own + off))).contains("not signed by a trusted CA");
    }

    @Test
    void onlyTheListedCipherSuitesAreOffered() throws IOException {
        Path forRsa =
                file(
                        "SSL~ssl.ca.location=ca.pem~ssl.cipher.suites=TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384");

        assertThat(listUsers(broker.clientAddress(), forRsa)).contains("rejected the handshake");
    }

    @Test
    void aMissingPasswordIsReportedInTheTermsOfItsSetting() throws IOException {
        assertThat(listUsers(broker.clientAddress(), file("SSL~ssl.truststore.location=PKCS12")))
                .contains("ssl.truststore.password");
        assertThatThrownBy(() ->
                        TrustedCertificates.of(
                                Optional.of(new SettingFile("oauth-ca", dir.resolve("PKCS12"))),
                                ""))
                .hasMessageContainingAll("oauth-ca", "as PEM")
                .hasMessageNotContaining("tls-");
    }

    private static Path file(String lines) throws IOException {
        return Files.writeString(
                dir.resolve("client.properties"),
                "security.protocol="
                        + lines.replace('~', '\n')
                                .replace("$CA", continued("ca.pem"))
                                .replace("$SHOP", continued("clients/shop/client.pem"))
                                .replace("$PASSWORD", continued("clients/admin/password")));
    }

    private static String continued(String file) throws IOException {
        return Files.readString(dir.resolve(file)).strip().replace("\n", " \\\n");
    }

    private static String listUsers(HostPort address, Path file) {
        return run(
                "user",
                "list",
                "--bootstrap-server",
                address.toString(),
                "--command-config",
                file.toString());
    }

    /** The exit code, followed by the output. */
    private static String run(String... words) {
        StringWriter out = new StringWriter();
        return InProcess.run(out, out, words) + " " + out;
    }
}
