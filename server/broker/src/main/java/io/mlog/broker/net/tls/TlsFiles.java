package io.mlog.broker.net.tls;

import io.mlog.config.SecurityConfig;
import io.mlog.config.SettingFile;
import io.mlog.config.TrustedCertificates;
import io.mlog.protocol.tls.CertifiedKey;
import io.mlog.protocol.tls.KeyFile;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * What the files of TLS held at one moment, checked to belong together.
 *
 * @param authorities empty if Java's trust store applies
 */
record TlsFiles(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> authorities) {
    /**
     * Reads them. Blocks.
     *
     * @throws io.mlog.config.ConfigRefusedException naming the file and what to do
     */
    static TlsFiles read(SecurityConfig.TlsConfig config) {
        String password = config.keyPassword().text();
        List<X509Certificate> certificates =
                parse(config.certificate(), password, KeyFile::certificates);
        CertifiedKey own = parse(config.key(), password, file -> file.keyOf(certificates));
        return new TlsFiles(
                own.chain(),
                own.key(),
                TrustedCertificates.of(config.ca(), config.caPassword().text()));
    }

    private static <T> T parse(SettingFile file, String password, Function<KeyFile, T> parser) {
        KeyFile content = new KeyFile(file.bytes(), password);
        try {
            return parser.apply(content);
        } catch (IllegalArgumentException e) {
            throw file.refused(String.valueOf(e.getMessage()));
        }
    }

    /** Verifies chains against the authorities. */
    X509ExtendedTrustManager trustManager() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (X509Certificate authority : authorities) {
            store.setCertificateEntry("authority-" + store.size(), authority);
        }
        TrustManagerFactory factory =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(authorities.isEmpty() ? null : store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    /** Whether the certificate's extended key usage lacks clientAuth. */
    boolean isServerOnly() {
        return !ClientCertificateTrust.isForClients(chain.getFirst());
    }

    /** When the first certificate of the chain ends. */
    Instant expires() {
        return chain.stream().map(TlsFiles::end).min(Comparator.naturalOrder()).orElseThrow();
    }

    /** When the last authority ends: an old one stays in the file while it is being replaced. */
    Optional<Instant> authoritiesExpire() {
        return authorities.stream().map(TlsFiles::end).max(Comparator.naturalOrder());
    }

    private static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    /** Without the key. */
    @Override
    public String toString() {
        return chain.getFirst().getSubjectX500Principal().getName() + ", valid until " + expires();
    }
}
