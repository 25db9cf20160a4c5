package io.mlog.broker.net;

import io.mlog.broker.config.SecurityConfig;
import io.mlog.broker.config.SettingFile;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** What the files of TLS held at one moment, checked to belong together. */
record TlsFiles(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> authorities) {
    /**
     * Reads them. Blocks.
     *
     * @throws io.mlog.broker.config.ConfigRefusedException naming the file and what to do
     */
    static TlsFiles read(SecurityConfig.TlsConfig config) {
        List<X509Certificate> chain = certificates(config.certificate());
        return new TlsFiles(
                chain,
                key(config.key(), chain.getFirst()),
                config.ca().map(TlsFiles::certificates).orElse(List.of()));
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

    private static List<X509Certificate> certificates(SettingFile file) {
        List<X509Certificate> found = new ArrayList<>();
        try {
            for (byte[] der : blocks(file.read(), "CERTIFICATE")) {
                found.add(
                        (X509Certificate)
                                CertificateFactory.getInstance("X.509")
                                        .generateCertificate(new ByteArrayInputStream(der)));
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw file.refused("contains an invalid certificate: " + e.getMessage());
        }
        if (found.isEmpty()) {
            throw file.refused(
                    "contains no PEM certificate (expected -----BEGIN CERTIFICATE-----)");
        }
        return found;
    }

    private static PrivateKey key(SettingFile file, X509Certificate certificate) {
        String notIts =
                "is not the key of the first certificate in tls-certificate, "
                        + certificate.getSubjectX500Principal().getName();
        try {
            List<byte[]> keys = blocks(file.read(), "PRIVATE KEY");
            if (keys.isEmpty()) {
                throw file.refused(
                        "contains no unencrypted PKCS#8 key (expected -----BEGIN PRIVATE KEY-----); convert the key with 'openssl pkcs8 -topk8 -nocrypt -in FILE'");
            }
            PrivateKey key =
                    KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
                            .generatePrivate(new PKCS8EncodedKeySpec(keys.getFirst()));
            if (!belongTogether(key, certificate)) {
                throw file.refused(notIts);
            }
            return key;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw file.refused(notIts);
        }
    }

    /** They do not while only one of the two files has been replaced. */
    private static boolean belongTogether(PrivateKey key, X509Certificate certificate)
            throws GeneralSecurityException {
        Signature signature =
                Signature.getInstance(
                        switch (key.getAlgorithm()) {
                            case "EC" -> "SHA256withECDSA";
                            case "RSA" -> "SHA256withRSA";
                            default -> key.getAlgorithm();
                        });
        signature.initSign(key);
        signature.update(certificate.getSignature());
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        signature.update(certificate.getSignature());
        return signature.verify(signed);
    }

    private static List<byte[]> blocks(String pem, String label) {
        return Pattern.compile("-----BEGIN %1$s-----([^-]*)-----END %1$s-----".formatted(label))
                .matcher(pem)
                .results()
                .map(block -> Base64.getMimeDecoder().decode(block.group(1)))
                .toList();
    }

    /** Without the key. */
    @Override
    public String toString() {
        return chain.getFirst().getSubjectX500Principal().getName() + ", valid until " + expires();
    }
}
