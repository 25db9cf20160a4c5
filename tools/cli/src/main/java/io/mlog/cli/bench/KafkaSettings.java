package io.mlog.cli.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.protocol.tls.CertifiedKey;
import io.mlog.protocol.tls.KeyFile;
import io.mlog.protocol.tls.Pem;
import io.mlog.protocol.tls.SystemTrust;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Translates mlog's connection settings into the properties of Kafka's Java client. */
final class KafkaSettings {
    private static final String SECURITY = "org.apache.kafka.common.security.";

    private KafkaSettings() {}

    /**
     * The properties that the producer, the consumers and the admin client share.
     *
     * @param settings from {@link io.mlog.cli.terminal.BrokerOptions#settings}
     * @param timeout how long a request is retried
     */
    static Map<String, String> of(Map<String, String> settings, Duration timeout) {
        Map<String, String> kafka = new HashMap<>();
        kafka.put("bootstrap.servers", settings.getOrDefault("addrs", ""));
        kafka.put("client.id", "mlog-bench");
        kafka.put("enable.metrics.push", "false");
        kafka.put("metric.reporters", "");
        // A request to a broker that has stopped responding must leave time for a retry.
        kafka.put("request.timeout.ms", Long.toString(Math.max(1, timeout.toMillis() / 3)));
        kafka.put("default.api.timeout.ms", Long.toString(timeout.toMillis()));
        boolean tls = Boolean.parseBoolean(settings.get("tls"));
        if (tls) {
            addTls(settings, kafka);
        }
        addAuthentication(settings, kafka);
        kafka.put(
                "security.protocol",
                (kafka.containsKey("sasl.mechanism") ? "SASL_" : "") + (tls ? "SSL" : "PLAINTEXT"));
        return kafka;
    }

    /** Kafka's client reads only some of the formats, so it gets the files as plain PEM. */
    private static void addTls(Map<String, String> settings, Map<String, String> kafka) {
        settings.forEach((name, value) -> {
            if (name.startsWith("ssl.")) {
                kafka.put(name, value.equals("none") ? "" : value);
            }
        });
        String password = settings.getOrDefault("tls-key-password", "");
        String ca = settings.get("tls-ca");
        List<X509Certificate> trusted =
                ca == null
                        ? SystemTrust.authorities()
                        : read(ca, settings.getOrDefault("tls-ca-password", password))
                                .certificates();
        if (!trusted.isEmpty()) {
            kafka.put("ssl.truststore.type", "PEM");
            kafka.put("ssl.truststore.certificates", Pem.of(trusted));
        }
        String certificate = settings.get("tls-certificate");
        if (certificate != null) {
            CertifiedKey own =
                    read(settings.getOrDefault("tls-key", certificate), password)
                            .keyOf(read(certificate, password).certificates());
            kafka.put("ssl.keystore.type", "PEM");
            kafka.put("ssl.keystore.certificate.chain", Pem.of(own.chain()));
            kafka.put("ssl.keystore.key", Pem.of(own.key()));
        }
    }

    private static void addAuthentication(Map<String, String> settings, Map<String, String> kafka) {
        String token = settings.get("token");
        String user = settings.get("login");
        if (token != null) {
            kafka.put("sasl.mechanism", "OAUTHBEARER");
            kafka.put("sasl.login.callback.handler.class", FixedToken.class.getName());
            kafka.put(
                    "sasl.jaas.config",
                    "%soauthbearer.OAuthBearerLoginModule required %s=%s;"
                            .formatted(SECURITY, FixedToken.OPTION, quoted(token.strip())));
        } else if (user != null) {
            String mechanism =
                    settings.getOrDefault("mechanism", "SCRAM-SHA-256").toUpperCase(Locale.ROOT);
            kafka.put("sasl.mechanism", mechanism);
            kafka.put(
                    "sasl.jaas.config",
                    "%s%s required username=%s password=%s;"
                            .formatted(
                                    SECURITY,
                                    mechanism.equals("PLAIN")
                                            ? "plain.PlainLoginModule"
                                            : "scram.ScramLoginModule",
                                    quoted(user),
                                    quoted(settings.getOrDefault("password", ""))));
        }
    }

    /** Kafka reads a JAAS configuration with a {@link java.io.StreamTokenizer}. */
    private static String quoted(String text) {
        return '"'
                + text.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                + '"';
    }

    private static KeyFile read(String file, String password) {
        try {
            return new KeyFile(
                    file.contains("-----BEGIN")
                            ? file.getBytes(UTF_8)
                            : Files.readAllBytes(Path.of(file)),
                    password);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
