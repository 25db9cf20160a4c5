package io.mlog.client;

import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.netty.handler.ssl.NotSslRecordException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Tells a refusal in a TLS handshake, which a retry would meet again, from a connection that broke.
 */
final class TlsFailure {
    private static final int MAX_CAUSES = 10;

    private TlsFailure() {}

    /** The refusal with its remedy; empty for any other failure. */
    static Optional<MlogException> of(HostPort address, Throwable failure) {
        List<Throwable> causes =
                Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(MAX_CAUSES)
                        .toList();
        String reason = String.valueOf(causes.get(causes.size() - 1).getMessage());
        return explained(causes, reason)
                .map(text ->
                        new MlogException(
                                ErrorCode.TLS_FAILED,
                                "TLS handshake with " + address + " failed: " + text));
    }

    private static Optional<String> explained(List<Throwable> causes, String reason) {
        if (has(causes, CertificateExpiredException.class)
                || has(causes, CertificateNotYetValidException.class)) {
            return Optional.of(
                    "the broker's certificate has expired or is not yet valid ("
                            + reason
                            + "): check the clocks, or run mlog security renew");
        }
        if (has(causes, CertificateException.class)) {
            return Optional.of(
                    reason.matches("No (subject alternative|name matching).*")
                            ? "the broker's certificate does not match this host name ("
                                    + reason
                                    + "): connect with a name that the certificate lists"
                            : "the broker's certificate is not signed by a trusted CA ("
                                    + reason
                                    + "): set tls-ca to the cluster's CA certificate");
        }
        if (has(causes, NotSslRecordException.class)) {
            return Optional.of(
                    "the server did not respond with TLS: check the port, or connect without TLS");
        }
        if (!has(causes, SSLException.class) || !reason.contains("fatal alert")) {
            return Optional.empty();
        }
        if (reason.matches(".*(certificate|unknown_ca|decrypt_error).*")) {
            return Optional.of(
                    "the broker requires a valid client certificate signed by its CA ("
                            + reason
                            + "): set tls-certificate and tls-key");
        }
        return reason.matches(".*(handshake_failure|protocol_version).*")
                ? Optional.of(
                        "the broker rejected the handshake, probably because it has no certificate ("
                                + reason
                                + "): connect without TLS, or set tls-certificate on the broker")
                : Optional.empty();
    }

    private static boolean has(List<Throwable> causes, Class<?> type) {
        return causes.stream().anyMatch(type::isInstance);
    }
}
