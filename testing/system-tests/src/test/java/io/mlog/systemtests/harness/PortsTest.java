package io.mlog.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.mlog.fixtures.ProcessStarts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortsTest {
    @Test
    void aFreePortCanBeBoundAtOnceWhileTheJvmStartsProcesses() throws Exception {
        InetSocketAddress address = new InetSocketAddress("127.0.0.1", Ports.firstOfFree(1));
        ProcessStarts.during(
                2_000,
                () -> {
                    Ports.awaitFree(address);
                    try (ServerSocket socket = new ServerSocket()) {
                        assertThatNoException().isThrownBy(() -> socket.bind(address));
                    }
                });
    }

    @Test
    void separateCallsGetDifferentPortsThoughNobodyListensYet() throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (int broker = 0; broker < 200; broker++) {
            ports.addAll(Ports.free(3));
        }

        assertThat(ports).hasSize(600).doesNotHaveDuplicates();
    }
}
