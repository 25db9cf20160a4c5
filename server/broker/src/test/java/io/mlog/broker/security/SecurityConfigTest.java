package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.net.tls.Certificates;
import io.mlog.config.BrokerConfig;
import io.mlog.config.ConfigRefusedException;
import io.mlog.config.SettingFile;
import io.mlog.fixtures.LogLines;
import io.netty.handler.ssl.OpenSslContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings of security and their files, as people write and save them. */
final class SecurityConfigTest {
    private final SelfSigned own = SelfSigned.named("broker");
    private Instant now = Instant.now();

    @TempDir Path folder;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --login=required                       | requires cluster-key
                    --acls=on                              | while login is off
                    KEY --login=required --acls=on         | bootstrap-user or super-users
                    --tls=required                         | both tls-certificate and tls-key
                    --tls-key=a.pem                        | both tls-certificate and tls-key
                    --tls-key=-----BEGIN                   | not its content
                    --tls-client-certificates=required     | needs tls-ca
                    --super-users=admin                    | such as User:admin
                    --super-users=User:a,User:b            | semicolons
                    --bootstrap-user=mlog-node:file        | reserved
                    --listeners=SASL_PLAINTEXT://:1        | a listener with authentication requires cluster-key
                    --listeners=SSL://:1                   | the listener SSL uses TLS
                    --jaas-users=user_a=b                  | while login is off
                    --jaas-users=user_mlog-node=b          | reserved
                    --oauth-keys=keys.json                 | must be set together
                    --oauth-keys=http://issuer.invalid/k --oauth-issuer=i --oauth-audience=a | use https
                    """)
    void whatWouldOnlyLookSecureIsRefused(String flags, String advice) {
        assertThatThrownBy(() ->
                        BrokerConfig.ofFlags(
                                flags.replace("KEY", "--cluster-key=" + SecuredBroker.CLUSTER_KEY)
                                        .split(" ")))
                .isInstanceOf(ConfigRefusedException.class)
                .hasMessageContaining(advice);
    }

    @Test
    void oneFileWithBothAndAByteOrderMarkAndTextAroundIsRead() throws Exception {
        String both =
                ("\uFEFFBag Attributes\n"
                                + own.keyPem()
                                + "\nsubject=broker\n"
                                + own.certificatePem())
                        .replace("\n", "\r\n");
        assertThat(certificates(both, both).client().isClient()).isTrue();
    }

    @Test
    void boringSslIsUsedWhereItsJarIs() throws Exception {
        assertThat(certificates(own.certificatePem(), own.keyPem()).client())
                .isInstanceOf(OpenSslContext.class);
    }

    @Test
    void aFileThatCannotServeIsNamedWithWhatToDo() throws Exception {
        String certificate = own.certificatePem();
        assertThatThrownBy(() -> certificates(own.keyPem(), certificate))
                .hasMessageContainingAll(
                        "tls-certificate", "cert.pem", "contains no PEM certificate");
        assertThatThrownBy(() ->
                        certificates(
                                certificate, own.keyPem().replace("PRIVATE", "OPENSSH PRIVATE")))
                .hasMessageContaining("openssl pkcs8");
        assertThatThrownBy(() -> certificates(certificate, SelfSigned.named("client").keyPem()))
                .hasMessageContaining("is not the key");
        assertThatThrownBy(
                        new SettingFile(
                                        "tls-ca",
                                        Files.writeString(
                                                folder.resolve("latin"),
                                                certificate + "ü",
                                                StandardCharsets.ISO_8859_1))
                                ::read)
                .hasMessageContaining("UTF-8");
    }

    @Test
    void whileOnlyOneFileIsReplacedTheOldPairStays() throws Exception {
        Certificates certificates = certificates(own.certificatePem(), own.keyPem());
        var before = certificates.client();
        try (var log = LogLines.of(Certificates.class)) {
            Files.writeString(folder.resolve("key.pem"), SelfSigned.named("client").keyPem());
            certificates.refresh();
            certificates.refresh();
            assertThat(certificates.client()).isSameAs(before);
            assertThat(log.lines()).singleElement().asString().contains("remain in use");
        }
    }

    @Test
    void expiryIsWarnedOfDailyFromTwoWeeksBefore() throws Exception {
        Instant end = own.certificate().getNotAfter().toInstant();
        Certificates certificates = certificates(own.certificatePem(), own.keyPem());
        try (var log = LogLines.of(Certificates.class)) {
            for (now = end.minus(Duration.ofDays(20));
                    now.isBefore(end);
                    now = now.plus(Duration.ofHours(6))) {
                certificates.refresh();
            }
            assertThat(log.lines())
                    .hasSize(14)
                    .allMatch(line -> line.startsWith("tls-certificate expires at " + end));
        }
    }

    private Certificates certificates(String certificate, String key) throws IOException {
        return new Certificates(
                BrokerConfig.ofFlags(
                                "--tls-certificate="
                                        + Files.writeString(
                                                folder.resolve("cert.pem"), certificate),
                                "--tls-key=" + Files.writeString(folder.resolve("key.pem"), key))
                        .security()
                        .tls()
                        .orElseThrow(),
                true,
                () -> now);
    }
}
