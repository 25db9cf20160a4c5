package io.mlog.broker.net.tls;

import io.mlog.config.ConfigRefusedException;
import io.mlog.config.SecurityConfig;
import io.mlog.config.SecurityConfig.Demand;
import io.mlog.config.SecuritySettings;
import io.mlog.services.metrics.MetricSource;
import io.mlog.services.metrics.Samples;
import io.mlog.services.security.SecurityReport;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This broker's TLS, as a server and as a client of other brokers: by BoringSSL where its jar is on
 * the class path, else by the JDK. A connection keeps the certificates that it began with. Any
 * thread reads; one at a time calls {@link #refresh}.
 */
public final class Certificates implements MetricSource {
    /** Time between two looks at the files. */
    public static final long REFRESH_MS = 2000;

    private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);
    private static final Duration WARN_BEFORE = Duration.ofDays(14);
    private static final Duration WARN_AGAIN = Duration.ofDays(1);

    private final SecurityConfig.TlsConfig config;
    private final boolean hasClusterKey;
    private final InstantSource clock;
    private volatile TlsContexts contexts;
    private List<ByteBuffer> contents;

    /** The last contents that could not be used; they are not tested again. */
    private List<ByteBuffer> rejected = List.of();

    private String problem = "";
    private Instant nextWarning = Instant.MIN;

    /**
     * Reads the files.
     *
     * @throws ConfigRefusedException naming the file that cannot be used, and what to do
     */
    public Certificates(
            SecurityConfig.TlsConfig config, boolean hasClusterKey, InstantSource clock) {
        this.hasClusterKey = hasClusterKey;
        this.config = config;
        this.clock = clock;
        contents = contents();
        contexts = load(true);
        warnOfExpiry();
    }

    /** For connections to other brokers; checks their names and shows this broker's certificate. */
    public SslContext client() {
        return contexts.client();
    }

    /**
     * A new context that also trusts this broker itself, at whatever address. It shows the
     * certificate only where one is required, so that a visitor of the console does not pass for
     * this broker.
     */
    public SSLContext jdkClientOfSelfToo() {
        TlsFiles files = contexts.files();
        SslContextBuilder client = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
        if (config.clientCertificates() == SecurityConfig.Demand.REQUIRED) {
            client.keyManager(files.key(), files.chain());
        }
        try {
            return ((JdkSslContext) client.trustManager(new OwnCertificateTrust(files)).build())
                    .context();
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException(
                    "cannot create a TLS context from the current files: " + files, e);
        }
    }

    public SslContext server() {
        return contexts.server();
    }

    /**
     * Takes files that have changed; keeps the old ones while the new ones cannot be used. Blocks.
     */
    public void refresh() {
        try {
            List<ByteBuffer> now = contents();
            if (!now.equals(contents) && !now.equals(rejected)) {
                rejected = now;
                contexts = load(false);
                contents = now;
                rejected = List.of();
                nextWarning = Instant.MIN;
                LOG.info("new connections use the certificate of {}", contexts.files());
            }
            problem = "";
        } catch (ConfigRefusedException e) {
            if (!problem.equals(e.getMessage())) {
                problem = String.valueOf(e.getMessage());
                LOG.warn("{}; the previously loaded certificates remain in use", problem);
            }
        }
        warnOfExpiry();
    }

    private List<ByteBuffer> contents() {
        return Stream.concat(Stream.of(config.certificate(), config.key()), config.ca().stream())
                .map(file -> ByteBuffer.wrap(file.bytes()))
                .toList();
    }

    private TlsContexts load(boolean atStart) {
        TlsFiles files = TlsFiles.read(config);
        Instant now = clock.instant();
        if (!atStart && files.expires().isBefore(now) && contexts.files().expires().isAfter(now)) {
            throw config.certificate()
                    .refused("has a certificate that expired at " + files.expires());
        }
        if (files.isServerOnly()
                && !hasClusterKey
                && config.clientCertificates() == Demand.REQUIRED) {
            LOG.warn(
                    "tls-certificate is not valid for client authentication, so other brokers and the console cannot connect with it: set cluster-key");
        }
        try {
            return TlsContexts.of(
                    files,
                    config.clientCertificates(),
                    hasClusterKey || !files.isServerOnly(),
                    atStart);
        } catch (IOException | GeneralSecurityException e) {
            throw config.certificate()
                    .refused(
                            "cannot be used for TLS (%s): use an RSA key of at least 2048 bits or an EC key on the curve P-256"
                                    .formatted(
                                            Objects.requireNonNullElse(e.getCause(), e)
                                                    .getMessage()));
        }
    }

    /**
     * Whether this broker's certificate may not identify it to other brokers, so that it must also
     * authenticate with the cluster key.
     */
    public boolean needsClusterKey() {
        return hasClusterKey
                && config.clientCertificates() != Demand.OFF
                && (contexts.files().isServerOnly() || config.principalMappingRules().isPresent());
    }

    /** The broker's chain, and the 20 trusted certificates that expire first. */
    public List<SecurityReport.Certificate> describe() {
        TlsFiles files = contexts.files();
        return Stream.concat(
                        files.chain().stream()
                                .map(each ->
                                        describe(SecuritySettings.TLS_CERTIFICATE.name(), each)),
                        files.authorities().stream()
                                .sorted(Comparator.comparing(X509Certificate::getNotAfter))
                                .limit(20)
                                .map(each -> describe(SecuritySettings.TLS_CA.name(), each)))
                .toList();
    }

    private static SecurityReport.Certificate describe(
            String setting, X509Certificate certificate) {
        return new SecurityReport.Certificate(
                setting,
                certificate.getSubjectX500Principal().getName(),
                certificate.getIssuerX500Principal().getName(),
                certificate.getNotAfter().toInstant());
    }

    /** The end of what each setting's file holds. */
    private Map<String, Instant> expiries() {
        TlsFiles files = contexts.files();
        Map<String, Instant> ends = new TreeMap<>();
        ends.put(SecuritySettings.TLS_CERTIFICATE.name(), files.expires());
        files.authoritiesExpire()
                .filter(_ -> config.ca().isPresent())
                .ifPresent(end -> ends.put(SecuritySettings.TLS_CA.name(), end));
        return ends;
    }

    private void warnOfExpiry() {
        Instant now = clock.instant();
        if (now.isBefore(nextWarning)) {
            return;
        }
        expiries()
                .forEach((setting, end) -> {
                    if (end.isBefore(now.plus(WARN_BEFORE))) {
                        nextWarning = now.plus(WARN_AGAIN);
                        LOG.warn(
                                "{} {} at {}: replace the file; no restart is needed",
                                setting,
                                end.isBefore(now) ? "has expired" : "expires",
                                end);
                    }
                });
    }

    @Override
    public void collect(Samples samples) {
        expiries()
                .forEach((setting, end) ->
                        samples.gauge(
                                "mlog_tls_expiry_timestamp_seconds",
                                "Expiry time of the certificates, by setting, in seconds since the Unix epoch.",
                                (double) end.getEpochSecond(),
                                "setting",
                                setting));
    }
}
