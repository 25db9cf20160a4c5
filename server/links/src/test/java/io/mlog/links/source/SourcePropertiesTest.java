package io.mlog.links.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.protocol.tls.Pem;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SourcePropertiesTest {
    static Map<String, String> sasl(String password) {
        return new HashMap<>(
                Map.of(
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "PLAIN",
                        "sasl.username",
                        "link",
                        "sasl.password",
                        password));
    }

    @ParameterizedTest
    @CsvSource({
        "sasl.jaas.config, hunter2, does not accept",
        "sasl.client.callback.handler.class, hunter2, does not accept",
        "ssl.truststore.location, hunter2, does not accept",
        "config.providers, hunter2, does not accept",
        "sasl.password=hunter2, x, does not accept",
        "sasl.mechanism, GSSAPI, must be one of",
        "security.protocol, hunter2, must be one of",
        "security.protocol, SSL, has no effect",
        "sasl.username, '', requires sasl.username",
        "ssl.keystore.key, hunter2, requires both",
        "ssl.keystore.certificate.chain, BEGIN PRIVATE KEY hunter2, contains a private key"
    })
    void anInvalidPropertyIsRejectedWithoutItsValue(String name, String value, String reason) {
        Map<String, String> values = sasl("hunter2");
        values.put("security.protocol", "SASL_SSL");
        values.put(name, value);

        assertThatThrownBy(() -> new SourceProperties(values))
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void theSystemsCasAreTrustedOnlyIfTheLinkHasNone() throws Exception {
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init((KeyStore) null);
        List<X509Certificate> system =
                List.of(((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers());
        Map<String, String> own =
                Map.of(
                        "security.protocol",
                        "SSL",
                        SourceProperties.TRUSTED,
                        Pem.of(system.subList(0, 1)));

        assertThat(trustedCount(Map.of("security.protocol", "SSL"), system))
                .isEqualTo(system.size());
        assertThat(trustedCount(own, system)).isOne();
    }

    private static int trustedCount(Map<String, String> values, List<X509Certificate> system)
            throws Exception {
        Map<String, Object> kafka = new SourceProperties(values).forKafka(() -> system);
        kafka.put("bootstrap.servers", "127.0.0.1:1");
        try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
            factory.configure(new AdminClientConfig(kafka).values());
            return factory.truststore().size();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"two\" words=\"x", "ends\\", "line\nbreak\r;", " ä€ /* // ", "${env:HOME}"})
    void kafkaReadsAPasswordAsItWasGiven(String password) {
        SourceProperties properties = new SourceProperties(sasl(password));
        Map<String, Object> kafka = properties.forKafka(List::of);
        kafka.put("bootstrap.servers", "127.0.0.1:1");

        assertThat(
                        JaasContext.loadClientContext(new AdminClientConfig(kafka).values())
                                .configurationEntries())
                .singleElement()
                .satisfies(it ->
                        assertThat(it.getOptions())
                                .isEqualTo(Map.of("username", "link", "password", password)));
        assertThat(properties.toString() + properties.withoutSecrets()).doesNotContain(password);
    }
}
