package io.mlog.links.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.Await;
import io.mlog.model.HostPort;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SourceTest {
    private final MemoryBudget memory = new MemoryBudget(100 << 20);

    /** The first four bytes of the alert read as 352 MB. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTlsAlertIsNotTakenForTheSizeOfAResponse(boolean sasl) throws Exception {
        SourceProperties properties =
                new SourceProperties(sasl ? SourcePropertiesTest.sasl("secret") : Map.of());
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (ServerSocket listener = listener();
                Source source = source(listener, properties)) {
            source.admin();
            try (Socket connection = listener.accept()) {
                assertThat(connection.getInputStream().read()).isZero();
                connection.getOutputStream().write(new byte[] {0x15, 3, 3, 0});
                connection.getInputStream().readAllBytes();
            }

            assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(it -> it.getName().endsWith("mlog-link-" + listener.getLocalPort()))
                    .singleElement()
                    .satisfies(it ->
                            assertThat(threads.getThreadAllocatedBytes(it.threadId()))
                                    .isBetween(1L, 100L << 20));
        }
    }

    @Test
    void anIncompleteResponseCountsAgainstTheBudgetUntilItsConnectionCloses() throws Exception {
        try (ServerSocket listener = listener();
                Source source = source(listener, new SourceProperties(Map.of()))) {
            CompletableFuture<Void> request = CompletableFuture.runAsync(source::checkClusterId);
            try (Socket connection = listener.accept()) {
                connection.getOutputStream().write(ByteBuffer.allocate(4).putInt(5_000).array());
                Await.until(
                        Duration.ofMinutes(1),
                        "the response to be counted",
                        () -> memory.usedBytes(MemoryKind.WORK) == 5_000);
            }

            assertThatThrownBy(request::join)
                    .hasMessageContaining(
                            "does not respond at 127.0.0.1:" + listener.getLocalPort());
            assertThat(memory.usedBytes(MemoryKind.WORK)).isZero();
        }
    }

    private static ServerSocket listener() throws IOException {
        return new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    }

    private Source source(ServerSocket listener, SourceProperties properties) {
        int port = listener.getLocalPort();
        return new Source(
                Integer.toString(port),
                List.of(new HostPort("127.0.0.1", port)),
                Optional.empty(),
                properties,
                memory);
    }
}
