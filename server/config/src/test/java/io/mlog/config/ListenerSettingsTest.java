package io.mlog.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings of named listeners, as people write them for Kafka. */
final class ListenerSettingsTest {
    @Test
    void namesAreInAnyCaseAndHostsMayBeOmitted() {
        assertThat(
                        BrokerConfig.ofFlags(
                                        "--listeners=inside://:1, Out_Side://[::1]:2",
                                        "--advertised-listeners=INSIDE://log1:3")
                                .network()
                                .listeners())
                .map(listener -> listener + " as " + listener.advertised())
                .containsExactly(
                        "INSIDE://0.0.0.0:1 as INSIDE://log1:3",
                        "OUT_SIDE://[::1]:2 as OUT_SIDE://:0");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --listeners=localhost:1                                    | NAME://HOST:PORT
                    --listeners=A://:70000                                     | NAME://HOST:PORT
                    --listeners=A://:1,a://:2                                  | the listener A twice
                    --listeners=A://:1,B://127.0.0.1:1                         | the listener A://0.0.0.0:1 use the same port
                    --listeners=A://:9094                                      | rpc-port use the same port
                    --listeners=A://localhost:9093                             | raft-addr use the same port
                    --listeners=A://127.0.0.1:9092 --bind-addr=0.0.0.0:9092    | fewer interfaces
                    --listeners=A://:1 --advertised-listeners=B://log1:1       | B, which is not in listeners
                    --listeners=A://:1 --advertised-listeners=A://0.0.0.0:1    | wildcard
                    --listeners=A://:1 --listener-security-protocol-map=A:TLS  | NAME:SASL_SSL
                    """)
    void aMistakeIsNamed(String flags, String message) {
        assertThatThrownBy(() -> BrokerConfig.ofFlags(flags.split(" ", -1)))
                .isInstanceOf(ConfigRefusedException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    PLAINTEXT://127.0.0.1:1     | ''
                    PLAINTEXT://:1              | TLS authentication
                    SASL_PLAINTEXT://:1         | TLS
                    SSL://:1                    | authentication
                    SASL_SSL://:1               | ''
                    SASL_SSL://:1,OTHER://:2    | authentication
                    """)
    void aListenerBeyondLoopbackNeedsTlsAndAuthentication(String listeners, String missing) {
        BrokerConfig config =
                BrokerConfig.ofFlags(
                        "--listeners=" + listeners,
                        "--tls-certificate=unread.pem",
                        "--cluster-key=a-key-of-22-characters-or-more");

        assertThat(
                        Exposure.ofListeners(config).stream()
                                .flatMap(each -> each.missing().stream())
                                .collect(Collectors.joining(" ")))
                .isEqualTo(missing);
    }
}
