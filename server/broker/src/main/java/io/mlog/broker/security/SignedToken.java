package io.mlog.broker.security;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.KeyOperation;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.ByteUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.mlog.broker.security.TokenVerifier.Rejection;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A JSON Web Token with a public-key signature, which is parsed but not yet trusted. No I/O. */
record SignedToken(SignedJWT jwt, JWTClaimsSet standard, TokenClaims claims) {
    /** RFC 7518 requires this, and the library does not check it. */
    private static final int MIN_RSA_BITS = 2048;

    /** The X.509 encodings of RFC 8410 begin with these bytes, and end with the key. */
    private static final Map<Curve, String> EDWARDS_PREFIXES =
            Map.of(
                    Curve.Ed25519,
                    "302a300506032b6570032100",
                    Curve.Ed448,
                    "3043300506032b6571033a00");

    static SignedToken parse(String token) throws Rejection {
        SignedJWT jwt;
        Map<String, Object> payload;
        try {
            jwt = SignedJWT.parse(token);
            payload = Objects.requireNonNull(jwt.getPayload().toJSONObject());
        } catch (ParseException | RuntimeException e) {
            // Anybody can send a token, and the library does not expect every malformed header.
            throw new Rejection("the token is not a signed JSON Web Token");
        }
        if (!JWSAlgorithm.Family.SIGNATURE.contains(jwt.getHeader().getAlgorithm())) {
            throw new Rejection(
                    "the token is not signed by a key of its issuer: make the provider sign with a private key, as in RS256");
        }
        try {
            // The library would accept a number as the subject.
            if (!(payload.get("sub") instanceof Number)) {
                return new SignedToken(
                        jwt,
                        JWTClaimsSet.parse(payload),
                        new TokenClaims(payload, Objects.toString(jwt.getHeader().getType(), "")));
            }
        } catch (ParseException e) {
            // Its message can quote the token.
        }
        throw new Rejection(
                "a standard claim of the token, such as sub or exp, has the wrong type");
    }

    boolean isSignedByOneOf(List<JWK> keys) {
        // Some providers put a thumbprint into the header, and publish their keys without it.
        JWKMatcher fitting =
                new JWKMatcher.Builder(JWKMatcher.forJWSHeader(jwt.getHeader()))
                        .x509CertSHA256Thumbprint(null)
                        .keyOperations(KeyOperation.VERIFY, null)
                        .build();
        return keys.stream().filter(fitting::matches).anyMatch(this::isSignedBy);
    }

    private boolean isSignedBy(JWK key) {
        try {
            return switch (key) {
                case RSAKey rsa ->
                        rsa.getModulus().decodeToBigInteger().bitLength() >= MIN_RSA_BITS
                                && jwt.verify(new RSASSAVerifier(rsa));
                case ECKey ec -> jwt.verify(new ECDSAVerifier(ec));
                case OctetKeyPair edwards -> isSignedByEdwards(edwards);
                default -> false;
            };
        } catch (JOSEException | GeneralSecurityException e) {
            return false;
        }
    }

    /** The library needs Google Tink for EdDSA, although Java has that algorithm. */
    private boolean isSignedByEdwards(OctetKeyPair key) throws GeneralSecurityException {
        String prefix = EDWARDS_PREFIXES.get(key.getCurve());
        if (prefix == null || jwt.getHeader().getCriticalParams() != null) {
            return false;
        }
        byte[] encoded = ByteUtils.concat(HexFormat.of().parseHex(prefix), key.getDecodedX());
        Signature signature = Signature.getInstance("EdDSA");
        signature.initVerify(
                KeyFactory.getInstance("EdDSA").generatePublic(new X509EncodedKeySpec(encoded)));
        signature.update(jwt.getSigningInput());
        return signature.verify(jwt.getSignature().decode());
    }

    /** Without the token. */
    @Override
    public String toString() {
        return "a signed token";
    }
}
