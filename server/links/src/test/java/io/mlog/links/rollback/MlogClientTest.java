package io.mlog.links.rollback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.client.Links;
import io.mlog.fixtures.Await;
import io.mlog.links.source.Source;
import io.mlog.links.source.SourceProperties;
import io.mlog.model.HostPort;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class MlogClientTest {
    @Test
    void aResponseCountsInTheBudgetAndALargerOneIsNotRead() throws Exception {
        MemoryBudget memory = new MemoryBudget(32 << 20);
        try (ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                Source source =
                        new Source(
                                "old",
                                List.of(new HostPort("127.0.0.1", listener.getLocalPort())),
                                Optional.empty(),
                                new SourceProperties(Map.of()),
                                memory);
                MlogClient client = new MlogClient(source)) {
            var call = CompletableFuture.supplyAsync(() -> client.call(Links::list));
            try (Socket first = listener.accept()) {
                announce(first, 1);
                Await.eventually(() -> memory.usedBytes(MemoryKind.WORK) == 16 << 20);
            }
            try (Socket retry = listener.accept()) {
                announce(retry, 3);
                assertThatThrownBy(call::join)
                        .hasMessageContainingAll(
                                "a request to the source failed", Integer.toString(48 << 20));
            }
            assertThat(memory.usedBytes(MemoryKind.WORK)).isZero();
        }
    }

    private static void announce(Socket connection, int mib) throws IOException {
        assertThat(connection.getInputStream().read()).as("a request").isZero();
        connection.getOutputStream().write(ByteBuffer.allocate(4).putInt(mib << 20).array());
    }
}
