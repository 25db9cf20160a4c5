package io.mlog.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.HostPort;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class BrokerOptionsTest {
    @ParameterizedTest
    @CsvSource({
        "localhost, localhost:9094",
        "10.0.0.1, 10.0.0.1:9094",
        "[::1], [::1]:9094",
        "PLAINTEXT://broker-1, broker-1:9094",
        "broker-1:19094, broker-1:19094",
        "[::1]:19094, [::1]:19094"
    })
    void aHostWithoutAPortGetsTheDefault(String typed, String address) {
        assertThat(new BrokerOptions.Address().convert(typed)).hasToString(address);
    }

    @ParameterizedTest
    @ValueSource(strings = {"9094", ":9094", "host:", "host:port", "two words", ""})
    void whatIsNoAddressIsRejectedAsItWasTyped(String typed) {
        assertThatThrownBy(() -> new BrokerOptions.Address().convert(typed))
                .hasMessageContaining("'" + typed + "'");
    }

    @Test
    void thereIsAHintOnlyWhenNoAddressAcceptsAConnection() throws Exception {
        List<String> hints = new ArrayList<>();
        InetAddress loopback = InetAddress.getLoopbackAddress();
        HostPort closed;
        try (ServerSocket open = new ServerSocket(0, 1, loopback)) {
            try (ServerSocket other = new ServerSocket(0, 1, loopback)) {
                closed = new HostPort(loopback.getHostAddress(), other.getLocalPort());
            }
            HostPort listening = new HostPort(closed.host(), open.getLocalPort());
            new NoBrokerHint(List.of(closed, listening), hints::add).run();
        }
        assertThat(hints).isEmpty();
        new NoBrokerHint(List.of(closed), hints::add).run();
        assertThat(hints).singleElement().asString().contains(closed.toString(), "mlog server");
    }
}
