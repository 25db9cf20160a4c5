package io.mlog.systemtests.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Base64;

/** Signs OAuth tokens for a broker. */
record TokenIssuer(PrivateKey key) {
    /** Writes its public key to a file, and lets the broker's later starts read that. */
    static TokenIssuer trustedBy(TestBroker broker, Path file) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        KeyPair pair = generator.generateKeyPair();
        String modulus = encoded(((RSAPublicKey) pair.getPublic()).getModulus().toByteArray());
        Files.writeString(
                file,
                "{\"keys\":[{\"kty\":\"RSA\",\"kid\":\"1\",\"e\":\"AQAB\",\"n\":\"%s\"}]}"
                        .formatted(modulus));
        broker.flag(
                "--oauth-keys",
                file.toString(),
                "--oauth-issuer",
                "tests",
                "--oauth-audience",
                "mlog");
        return new TokenIssuer(pair.getPrivate());
    }

    /** Holds for an hour. */
    String token(String user) throws GeneralSecurityException {
        String claims =
                "{\"iss\":\"tests\",\"aud\":\"mlog\",\"sub\":\"%s\",\"exp\":%d}"
                        .formatted(user, Instant.now().getEpochSecond() + 3600);
        String signed =
                encoded("{\"alg\":\"RS256\",\"kid\":\"1\"}".getBytes(UTF_8))
                        + "."
                        + encoded(claims.getBytes(UTF_8));
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(key);
        signature.update(signed.getBytes(UTF_8));
        return signed + "." + encoded(signature.sign());
    }

    private static String encoded(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
