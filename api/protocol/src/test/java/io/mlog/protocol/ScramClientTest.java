package io.mlog.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.ScramMechanism;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The client of SCRAM against the test vector of RFC 7677, and against brokers that are not what
 * they claim.
 */
final class ScramClientTest {
    private static final String NONCE = "rOprNGfwEbeRWgbNEkqO";
    private static final String CHALLENGE =
            "r=" + NONCE + "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096";

    private final ScramClient client =
            new ScramClient(ScramMechanism.SHA_256, "user", salt -> "pencil", NONCE);

    @Test
    void proofAndSignatureAreThoseOfTheRfc() {
        assertThat(client.proof(CHALLENGE.getBytes(UTF_8)))
                .asString(UTF_8)
                .endsWith(",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");
        client.verify("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=".getBytes(UTF_8));
        assertThatThrownBy(() ->
                        client.verify(
                                "v=7rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=".getBytes(UTF_8)))
                .hasMessageContaining("not trusted");
    }

    @ParameterizedTest
    @CsvSource({"i=4096, i=1", "i=4096, i=999999999", "r=rO, r=xx", "gQ==, g=="})
    void aWeakOrForeignChallengeGetsNoProof(String right, String wrong) {
        assertThatThrownBy(() -> client.proof(CHALLENGE.replace(right, wrong).getBytes(UTF_8)))
                .hasMessageContaining("not trusted");
    }
}
