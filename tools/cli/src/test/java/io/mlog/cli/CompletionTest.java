package io.mlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CompletionTest {
    private final StringWriter out = new StringWriter();

    @ParameterizedTest
    @CsvSource({
        "mlog tra, transaction",
        "mlog topics cr, create",
        "mlog help gro, group",
        "mlog -b host:1 --tls topic cr, create",
        "mlog --contex, --context",
        "mlog topic ls --output=j, --output=json",
        "mlog topic produce t --ack, --acks",
        "mlog why -o json gr, group",
        "mlog server --confi, --config",
        "mlog nonsense top, ''"
    })
    void commandsOptionsAndTheirWordsAreCompleted(String line, String expected) {
        assertThat(Mlog.complete("zsh", line, new PrintWriter(out))).isZero();
        assertThat(out.toString().strip()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mlog dump ", "mlog --client-config a", "mlog server --data-dir=/"})
    void fileNamesAreLeftToTheShell(String line) {
        assertThat(Mlog.complete("bash", line, new PrintWriter(out))).isEqualTo(3);
    }

    @Test
    void aBrokerThatNeverRespondsGivesNoNames() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String line =
                    "mlog consume --timeout 1d -b 127.0.0.1:%d ".formatted(silent.getLocalPort());
            assertThat(Mlog.complete("bash", line, new PrintWriter(out))).isZero();
        }
        assertThat(out.toString()).isEmpty();
    }
}
