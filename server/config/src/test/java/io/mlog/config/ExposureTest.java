package io.mlog.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExposureTest {
    private static final String KEY = " --cluster-key=one-key-of-22-characters";
    private static final String TLS = " --tls-certificate=a.pem --tls-key=a.pem --tls-ca=ca.pem";
    private static final String EVERYWHERE = "--bind-addr=0.0.0.0:9092";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--rpc-port=9094",
                "--bind-addr=localhost:9092 --raft-addr=127.0.1.2:9093",
                "--bind-addr=[::1]:9092",
                "--raft-addr=0.0.0.0:9093" + KEY,
                EVERYWHERE + KEY + TLS + " --login=required",
                EVERYWHERE + KEY + TLS + " --tls-client-certificates=required"
            })
    void loopbackNeedsNothingAndASecureBrokerIsNotWarned(String flags) {
        of(flags).requireSecureOrMeant();
        assertThat(of(flags).warning()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                EVERYWHERE + "| a cluster-key, TLS and authentication",
                "--bind-addr=[::]:9092" + KEY + "| TLS and authentication",
                "--raft-addr=192.0.2.1:9093 | a cluster-key",
                EVERYWHERE + KEY + " --login=required | TLS",
                EVERYWHERE + KEY + TLS + "| authentication",
                EVERYWHERE
                        + KEY
                        + TLS
                        + " --tls=optional --tls-client-certificates=required | authentication"
            })
    void whatIsMissingIsRefusedByNameUnlessItIsMeant(String flags, String missing) {
        assertThatThrownBy(of(flags)::requireSecureOrMeant)
                .hasMessageContainingAll(
                        "without " + missing + ".",
                        "mlog security init --dir",
                        "mlog server --config",
                        "--insecure");

        Exposure meant = of(flags + " --insecure");
        meant.requireSecureOrMeant();
        assertThat(meant.warning().orElseThrow()).contains("without " + missing + ":");
    }

    @Test
    void aClusterOnItsWayToSecurityStartsAndIsReminded() {
        Exposure exposure =
                of(EVERYWHERE + KEY + TLS + " --sealing=optional --tls=optional --login=optional");
        exposure.requireSecureOrMeant();
        assertThat(exposure.warning().orElseThrow())
                .contains("sealing=optional, tls=optional and login=optional");
    }

    private static Exposure of(String flags) {
        return Exposure.of(BrokerConfig.ofFlags(flags.split(" ", -1)));
    }
}
