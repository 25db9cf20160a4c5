package io.mlog.protocol.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;

/**
 * The CAs to trust when none is configured. The Java runtime of mlog's packages has no trust store,
 * because it would be that of the build machine. There the operating system's CAs are used.
 */
public final class SystemTrust {
    /** Where Debian, Red Hat, SUSE and Alpine keep their CAs. */
    private static final List<String> BUNDLES =
            List.of(
                    "/etc/ssl/certs/ca-certificates.crt",
                    "/etc/pki/tls/certs/ca-bundle.crt",
                    "/etc/ssl/ca-bundle.pem",
                    "/etc/ssl/cert.pem");

    private SystemTrust() {}

    /**
     * Returns the operating system's CAs, or an empty list if Java's trust store applies. Blocks.
     *
     * @throws IllegalArgumentException if the system's file cannot be read
     */
    public static List<X509Certificate> authorities() {
        if (System.getProperty("javax.net.ssl.trustStore") != null
                || Files.exists(Path.of(System.getProperty("java.home"), "lib/security/cacerts"))) {
            return List.of();
        }
        return Stream.concat(Stream.ofNullable(System.getenv("SSL_CERT_FILE")), BUNDLES.stream())
                .map(Path::of)
                .filter(Files::isRegularFile)
                .findFirst()
                .map(SystemTrust::read)
                .orElse(List.of());
    }

    private static List<X509Certificate> read(Path bundle) {
        try {
            return new KeyFile(Files.readAllBytes(bundle), "").certificates();
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "cannot read the system's CA certificates in " + bundle + ": " + e.getMessage(),
                    e);
        }
    }
}
