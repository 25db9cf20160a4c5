package io.mlog.protocol.tls;

import io.mlog.protocol.UnicodeText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The content of a file with certificates, a private key or both: PEM, DER, PKCS #12 or JKS.
 *
 * <p>Every method throws an {@link IllegalArgumentException} if the content cannot be used. Its
 * message continues a sentence that begins with the file's name.
 */
public final class KeyFile {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);
    private static final int JKS_MAGIC = 0xFEEDFEED;

    private final byte[] content;
    private final String password;

    /**
     * Parses nothing yet.
     *
     * @param password of an encrypted key or a keystore; empty if there is none
     */
    public KeyFile(byte[] content, String password) {
        this.content = content.clone();
        this.password = password;
    }

    /** All certificates in the file, at least one. */
    public List<X509Certificate> certificates() {
        Set<X509Certificate> found = new LinkedHashSet<>();
        try {
            if (isKeyStore()) {
                KeyStore store = keyStore();
                for (String alias : Collections.list(store.aliases())) {
                    Certificate[] chain = store.getCertificateChain(alias);
                    Stream.of(
                                    chain != null
                                            ? chain
                                            : new Certificate[] {store.getCertificate(alias)})
                            .filter(X509Certificate.class::isInstance)
                            .forEach(each -> found.add((X509Certificate) each));
                }
            } else if (isDer()) {
                found.add(certificate(content));
            } else {
                for (MatchResult block : blocks("CERTIFICATE")) {
                    found.add(certificate(PrivateKeys.decoded(block.group(2))));
                }
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(
                    "contains an invalid certificate: " + e.getMessage(), e);
        }
        if (found.isEmpty()) {
            throw new IllegalArgumentException(
                    "contains no PEM certificate (expected -----BEGIN CERTIFICATE-----) and is not a keystore with a certificate: use PEM, PKCS #12 or JKS");
        }
        return List.copyOf(found);
    }

    /** The private key in this file, with its chain from these certificates in any order. */
    public CertifiedKey keyOf(List<X509Certificate> certificates) {
        List<Function<X509Certificate, byte[]>> keys = keys();
        if (keys.isEmpty()) {
            throw new IllegalArgumentException(
                    "contains no private key: set tls-key to the file with the key");
        }
        for (X509Certificate certificate : certificates) {
            for (Function<X509Certificate, byte[]> pkcs8 : keys) {
                Optional<PrivateKey> key =
                        PrivateKeys.matching(pkcs8.apply(certificate), certificate);
                if (key.isPresent()) {
                    return CertifiedKey.of(key.get(), certificate, certificates);
                }
            }
        }
        throw new IllegalArgumentException(
                "is not the key of any certificate in tls-certificate, such as "
                        + certificates.get(0).getSubjectX500Principal().getName());
    }

    /** Each key as PKCS #8. Older formats take the algorithm from the certificate. */
    private List<Function<X509Certificate, byte[]>> keys() {
        List<Function<X509Certificate, byte[]>> keys = new ArrayList<>();
        if (isKeyStore()) {
            storedKeys().forEach(key -> keys.add(_ -> key));
        } else if (isDer()) {
            keys.add(_ -> content);
        } else {
            for (MatchResult block : blocks("PRIVATE KEY")) {
                keys.add(PrivateKeys.ofPem(block.group(1), block.group(2), password));
            }
        }
        return keys;
    }

    private List<byte[]> storedKeys() {
        try {
            KeyStore store = keyStore();
            List<byte[]> keys = new ArrayList<>();
            for (String alias : Collections.list(store.aliases())) {
                if (store.getKey(alias, password.toCharArray()) instanceof PrivateKey key) {
                    keys.add(key.getEncoded());
                }
            }
            return keys;
        } catch (GeneralSecurityException e) {
            throw PrivateKeys.wrongPassword(password, e);
        }
    }

    private KeyStore keyStore() throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(isJks() ? "JKS" : "PKCS12");
        try {
            // A JKS store's own password only guards a checksum, and can differ from its key's.
            store.load(new ByteArrayInputStream(content), isJks() ? null : password.toCharArray());
        } catch (IOException e) {
            throw e.getCause() instanceof UnrecoverableKeyException
                    ? PrivateKeys.wrongPassword(password, e)
                    : new IllegalArgumentException("is not a valid keystore: " + e, e);
        }
        return store;
    }

    private boolean isJks() {
        return content.length >= Integer.BYTES && ByteBuffer.wrap(content).getInt() == JKS_MAGIC;
    }

    /** The first element of a PKCS #12 file is its version, 3. */
    private boolean isKeyStore() {
        if (!isDer()) {
            return isJks();
        }
        int first = 2 + (content[1] < 0 ? content[1] & 0x7F : 0);
        return content.length > first + 2
                && Arrays.equals(content, first, first + 3, new byte[] {2, 1, 3}, 0, 3);
    }

    private boolean isDer() {
        return content.length > 2 && content[0] == Der.SEQUENCE && !text().contains("-----BEGIN");
    }

    private String text() {
        return UnicodeText.decodeLeniently(content);
    }

    private List<MatchResult> blocks(String labelEnd) {
        return BLOCK.matcher(text())
                .results()
                .filter(block -> block.group(1).endsWith(labelEnd))
                .toList();
    }

    private static X509Certificate certificate(byte[] der) throws GeneralSecurityException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(der));
    }
}
