package io.mlog.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.jwk.JWK;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The algorithms and keys with which a token is verified. The JDK signs the tokens. */
final class SignedTokenTest {
    private static final String INVALID_KEY = "{\"kty\":\"EC\",\"crv\":\"unknown\"}";

    @ParameterizedTest
    @CsvSource({"Ed25519, EdDSA", "Ed25519, Ed25519", "Ed448, EdDSA"})
    void anEdwardsKeyVerifiesOnlyItsOwnTokens(String curve, String algorithm) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(curve);
        KeyPair pair = generator.generateKeyPair();
        byte[] x509 = pair.getPublic().getEncoded();
        List<JWK> keys =
                keys(
                        "{\"kty\":\"OKP\",\"crv\":\"%s\",\"x\":\"%s\"}"
                                .formatted(
                                        curve, encoded(Arrays.copyOfRange(x509, 12, x509.length))));
        String header = "{\"alg\":\"%s\"}".formatted(algorithm);

        assertThat(signed(header, curve, pair).isSignedByOneOf(keys)).isTrue();
        assertThat(signed(header, curve, generator.generateKeyPair()).isSignedByOneOf(keys))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    2048 | "x5t#S256":"AAAA" | "use":"sig"            | true
                    2048 | "typ":"at+jwt"    | "key_ops":["verify"]   | true
                    1024 | "typ":"JWT"       | "use":"sig"            | false
                    2048 | "typ":"JWT"       | "use":"enc"            | false
                    2048 | "typ":"JWT"       | "key_ops":["encrypt"]  | false
                    2048 | "crit":["x"]      | "use":"sig"            | false
                    """)
    void anRsaKeyMustBeLongAndMeantForSignatures(
            int bits, String ofHeader, String ofKey, boolean valid) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();
        String modulus = encoded(((RSAPublicKey) pair.getPublic()).getModulus().toByteArray());
        List<JWK> keys =
                keys("{\"kty\":\"RSA\",\"e\":\"AQAB\",\"n\":\"%s\",%s}".formatted(modulus, ofKey));

        assertThat(
                        signed("{\"alg\":\"RS256\",%s}".formatted(ofHeader), "SHA256withRSA", pair)
                                .isSignedByOneOf(keys))
                .isEqualTo(valid);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "null",
                "{}",
                "{\"alg\":\"HS256\"}",
                "{\"alg\":\"unknown\"}",
                "{\"alg\":\"RS256\",\"jwk\":{\"kty\":\"RSA\",\"oth\":[{}]}}"
            })
    void aMalformedHeaderOrASharedSecretIsRejected(String header) {
        assertThatThrownBy(() -> SignedToken.parse(encoded(header.getBytes(UTF_8)) + ".e30.AAAA"))
                .isInstanceOf(TokenVerifier.Rejection.class);
    }

    /** A key set in which an invalid key comes first. */
    private static List<JWK> keys(String key) throws Exception {
        return IssuerKeys.parse("{\"keys\":[%s,%s]}".formatted(INVALID_KEY, key));
    }

    private static SignedToken signed(String header, String algorithm, KeyPair pair)
            throws Exception {
        String input = encoded(header.getBytes(UTF_8)) + ".e30";
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(pair.getPrivate());
        signature.update(input.getBytes(UTF_8));
        return SignedToken.parse(input + "." + encoded(signature.sign()));
    }

    private static String encoded(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
