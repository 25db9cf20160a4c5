package io.mlog.embedded;

import io.mlog.broker.pki.Authority;
import io.mlog.broker.pki.Identity;
import io.mlog.broker.pki.Validity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The CA and the certificate that all brokers of a JVM share, since each takes a process to make.
 * Their files go with the JVM. Any thread.
 */
record TestCertificates(Authority authority, Path ca, Path node) {
    private static final int DAYS = 365;
    private static @Nullable TestCertificates shared;

    static synchronized TestCertificates ofThisJvm() {
        if (shared == null) {
            try {
                shared = make();
            } catch (IOException e) {
                throw failed(e);
            }
        }
        return shared;
    }

    private static TestCertificates make() throws IOException {
        Authority authority = Authority.create(Validity.forDays(DAYS));
        Identity node =
                authority.issue(
                        "CN=broker,OU=nodes",
                        List.of("localhost", "127.0.0.1"),
                        Validity.forDays(DAYS));
        return new TestCertificates(
                authority, file(authority.identity().certificatePem()), file(node.pem()));
    }

    /** The settings by which Kafka's Java client shows a new certificate. */
    Map<String, String> client(String name) {
        try {
            Identity client = authority.issue("CN=" + name, List.of(), Validity.forDays(DAYS));
            return Map.of(
                    "ssl.keystore.type",
                    "PEM",
                    "ssl.keystore.certificate.chain",
                    client.certificatePem(),
                    "ssl.keystore.key",
                    client.pem());
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private static Path file(String pem) throws IOException {
        Path file = Files.createTempFile("mlog-test", ".pem");
        file.toFile().deleteOnExit();
        return Files.writeString(file, pem);
    }

    private static IllegalStateException failed(IOException cause) {
        return new IllegalStateException(
                "cannot create a test certificate: " + cause.getMessage(), cause);
    }
}
