package io.mlog.broker.pki;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An elliptic curve key with its certificate. One PEM text holds both, so that they change
 * together.
 */
public record Identity(PrivateKey key, X509Certificate certificate) {
    private static final String KEY = "PRIVATE KEY";
    private static final String CERTIFICATE = "CERTIFICATE";

    /**
     * Reads what {@link #pem} has written.
     *
     * @throws IOException naming the file, when it holds something else
     */
    public static Identity read(Path file) throws IOException {
        String pem = Files.readString(file, StandardCharsets.ISO_8859_1);
        try {
            return new Identity(
                    KeyFactory.getInstance("EC")
                            .generatePrivate(new PKCS8EncodedKeySpec(block(pem, KEY))),
                    (X509Certificate)
                            CertificateFactory.getInstance("X.509")
                                    .generateCertificate(
                                            new ByteArrayInputStream(block(pem, CERTIFICATE))));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(
                    file
                            + " does not contain a certificate and its key in the format that mlog security writes",
                    e);
        }
    }

    /** The certificate and the key: a secret. */
    public String pem() {
        return certificatePem() + armored(KEY, key.getEncoded());
    }

    /** The certificate alone. */
    public String certificatePem() {
        try {
            return armored(CERTIFICATE, certificate.getEncoded());
        } catch (CertificateException e) {
            throw new IllegalStateException("a certificate that was read cannot be written", e);
        }
    }

    /** Its name by RFC 2253, which follows {@code User:} in ACLs. */
    public String subject() {
        return certificate.getSubjectX500Principal().getName();
    }

    /** The host names and IP addresses that it may serve; none for a client's. */
    public List<String> hosts() {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream().map(name -> String.valueOf(name.get(1))).toList();
        } catch (CertificateException e) {
            throw new IllegalStateException("the names of " + subject() + " cannot be read", e);
        }
    }

    /** The end of its validity. */
    public Instant expiry() {
        return certificate.getNotAfter().toInstant();
    }

    @Override
    public String toString() {
        return subject();
    }

    private static String armored(String label, byte[] bytes) {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
        return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
    }

    private static byte[] block(String pem, String label) {
        Matcher block =
                Pattern.compile("-----BEGIN " + label + "-----([^-]*)-----END").matcher(pem);
        if (!block.find()) {
            throw new IllegalArgumentException("no " + label);
        }
        return Base64.getMimeDecoder().decode(block.group(1));
    }
}
