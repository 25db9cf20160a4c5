package io.mlog.broker.net.tls;

import io.netty.handler.ssl.OpenSslCertificateException;
import java.net.Socket;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;

/**
 * Verifies client certificates. A failure names the subject and the cause, and selects the TLS
 * alert for the client.
 *
 * <p>A valid server certificate also completes the handshake, because many CAs issue brokers no
 * other kind. It identifies nobody, so such a connection must still authenticate.
 */
public final class ClientCertificateTrust extends X509ExtendedTrustManager {
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final int MAX_CAUSES = 10;

    // BoringSSL derives the alert from these X509_V_ERR codes; any other failure is internal_error.
    private static final int NOT_YET_VALID = 9;
    private static final int EXPIRED = 10;
    private static final int UNKNOWN_ISSUER = 20;
    private static final int REJECTED = 28;

    private final X509ExtendedTrustManager authorities;

    ClientCertificateTrust(X509ExtendedTrustManager authorities) {
        this.authorities = authorities;
    }

    /** Whether the extended key usage allows client authentication. */
    public static boolean isForClients(X509Certificate certificate) {
        try {
            List<String> usages = certificate.getExtendedKeyUsage();
            return usages == null || usages.contains(CLIENT_AUTH) || usages.contains(ANY_USAGE);
        } catch (CertificateException malformed) {
            return false;
        }
    }

    /** Why this class has rejected a certificate, if that has caused the failure. */
    public static Optional<String> reasonIn(Throwable failure) {
        return causes(failure)
                .filter(OpenSslCertificateException.class::isInstance)
                .map(cause -> String.valueOf(cause.getMessage()))
                .findFirst();
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        try {
            if (isForClients(chain[0])) {
                authorities.checkClientTrusted(chain, type, engine);
            } else {
                authorities.checkServerTrusted(chain, "UNKNOWN");
            }
        } catch (CertificateException e) {
            throw explained(chain, e);
        }
    }

    private static CertificateException explained(X509Certificate[] chain, CertificateException e) {
        String subject = "the client certificate " + name(chain[0].getSubjectX500Principal());
        Instant now = Instant.now();
        for (X509Certificate each : chain) {
            String who =
                    each.equals(chain[0])
                            ? subject
                            : subject
                                    + " has the CA "
                                    + name(each.getSubjectX500Principal())
                                    + ", which";
            if (each.getNotAfter().toInstant().isBefore(now)) {
                return new OpenSslCertificateException(
                        who + " expired at " + each.getNotAfter().toInstant(), e, EXPIRED);
            }
            if (each.getNotBefore().toInstant().isAfter(now)) {
                return new OpenSslCertificateException(
                        who + " is not valid before " + each.getNotBefore().toInstant(),
                        e,
                        NOT_YET_VALID);
            }
        }
        if (causes(e).anyMatch(CertPathBuilderException.class::isInstance)) {
            return new OpenSslCertificateException(
                    "%s does not lead to a CA in tls-ca: its chain ends at the issuer %s; the client must also send any intermediate certificates"
                            .formatted(
                                    subject,
                                    name(chain[chain.length - 1].getIssuerX500Principal())),
                    e,
                    UNKNOWN_ISSUER);
        }
        return new OpenSslCertificateException(
                subject + " is invalid: " + e.getMessage(), e, REJECTED);
    }

    /** Anyone can choose the name, so it is cut and kept on one line. */
    private static String name(X500Principal principal) {
        String name = principal.getName().replaceAll("\\p{Cc}", "?");
        return "'" + name.substring(0, Math.min(name.length(), 256)) + "'";
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        authorities.checkClientTrusted(chain, type, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        authorities.checkClientTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        authorities.checkServerTrusted(chain, type, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        authorities.checkServerTrusted(chain, type, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        authorities.checkServerTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.getAcceptedIssuers();
    }
}
