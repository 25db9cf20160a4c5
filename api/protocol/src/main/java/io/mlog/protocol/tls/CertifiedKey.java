package io.mlog.protocol.tls;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A private key and its certificate chain.
 *
 * @param chain begins with the key's certificate; each further one has issued the one before it
 */
public record CertifiedKey(PrivateKey key, List<X509Certificate> chain) {
    /** Orders the chain, and leaves out certificates that do not belong to it. */
    static CertifiedKey of(PrivateKey key, X509Certificate own, List<X509Certificate> all) {
        List<X509Certificate> chain = new ArrayList<>();
        Optional<X509Certificate> next = Optional.of(own);
        while (next.isPresent()) {
            X509Certificate last = next.get();
            chain.add(last);
            next =
                    all.stream()
                            .filter(each -> !chain.contains(each) && hasIssued(each, last))
                            .findFirst();
        }
        return new CertifiedKey(key, List.copyOf(chain));
    }

    private static boolean hasIssued(X509Certificate issuer, X509Certificate certificate) {
        try {
            if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
                return false;
            }
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }

    /** The key's own certificate. */
    public X509Certificate certificate() {
        return chain.get(0);
    }

    /** Without the key. */
    @Override
    public String toString() {
        return certificate().getSubjectX500Principal().getName();
    }
}
