package io.mlog.broker.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.ErrorCode;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.security.Caller;
import io.mlog.services.security.ClientReport.Client;
import io.mlog.services.security.ClientReport.TopicUse;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ClientTableTest {
    private final MemoryBudget memory = new MemoryBudget(1L << 30);
    private long nowMs = 1_000_000;
    private final ClientTable table =
            new ClientTable(memory, () -> nowMs, () -> Instant.ofEpochMilli(nowMs + 5));

    @Test
    void connectionsOfOneClientAreAddedUpAndItStaysListedForAnHour() {
        ClientTable.Connection first = connect("shop");
        ClientTable.Connection second = connect("shop");
        for (int i = 0; i < 25; i++) {
            first.request("shop", "kcat 1");
            first.produced("orders", 300);
            first.consumed("prices", 100);
            nowMs += 1000;
        }

        assertThat(only().connections()).isEqualTo(2);
        assertThat(only().topics())
                .containsExactly(
                        new TopicUse("orders", true, false, 300, 0),
                        new TopicUse("prices", false, true, 0, 100));

        first.close();
        second.close();
        nowMs += ClientTable.KEPT_MS;
        assertThat(only())
                .extracting(Client::connections, Client::bytesIn, Client::lastSeenMs)
                .containsExactly(0, 0L, 1_024_005L);
        nowMs++;
        assertThat(table.report().clients()).isEmpty();
        assertThat(memory.usedBytes(MemoryKind.CLIENTS)).isZero();
    }

    @Test
    void onlyErrorsThatLastAndThatNoRetryEndsMeanThatAClientKeepsFailing() {
        ClientTable.Connection client = connect("shop");
        fail(client, ErrorCode.NOT_LEADER, 3000);
        assertThat(only().keepsFailing()).isFalse();
        fail(client, ErrorCode.MESSAGE_TOO_LARGE, 1);
        assertThat(only().keepsFailing()).isFalse();
        fail(client, ErrorCode.MESSAGE_TOO_LARGE, 3000);
        assertThat(only().keepsFailing()).isTrue();

        nowMs += 61_000;
        assertThat(only().keepsFailing()).isFalse();
        assertThat(only().lastError().orElseThrow().error()).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    }

    @Test
    void aClientThatChangesItsIdDisplacesNoConnectedClient() {
        connect("steady");
        ClientTable.Connection flood = connect("flood");
        for (int i = 0; i < 50_000; i++) {
            flood.request(i + "x".repeat(1000), "");
        }

        assertThat(memory.usedBytes(MemoryKind.CLIENTS))
                .isBetween(1L << 20, (long) ClientTable.MAX_BYTES);
        assertThat(table.report().clients())
                .anyMatch(each -> each.identity().clientId().equals("steady"));
    }

    @Test
    void aFullTableCountsTheConnectionsThatItCannotList() {
        List<ClientTable.Connection> all =
                IntStream.range(0, 10_000).mapToObj(i -> connect("c" + i)).toList();

        assertThat(table.report().unlisted())
                .isPositive()
                .isEqualTo(10_000 - table.report().clients().size());
        all.forEach(ClientTable.Connection::close);
        assertThat(table.report().unlisted()).isZero();
    }

    @Test
    void theTrafficOfFurtherTopicsCountsWithoutTheirNames() {
        ClientTable.Connection client = connect("wide");
        IntStream.range(0, 1000).forEach(i -> client.produced("t" + i, 1));

        assertThat(only().topics()).hasSize(ClientEntry.MAX_TOPICS);
        assertThat(only())
                .extracting(Client::moreTopics, Client::bytesIn)
                .containsExactly(true, 1000L);
    }

    @Test
    void theTableGivesItsMemoryBackToReplicatedState() {
        connect("shop");
        for (MemoryKind kind : MemoryKind.values()) {
            if (kind.lends()) {
                memory.add(kind, memory.shareBytes(kind));
            }
        }

        assertThat(memory.usedBytes(MemoryKind.CLIENTS)).isZero();
    }

    private void fail(ClientTable.Connection client, ErrorCode error, long everyMs) {
        for (int i = 0; i < 6; i++) {
            client.failed("Produce", "orders", error);
            nowMs += everyMs;
        }
    }

    private ClientTable.Connection connect(String clientId) {
        ClientTable.Connection connection = table.connection(() -> Caller.UNRESTRICTED, "10.0.0.1");
        connection.request(clientId, "kcat 1");
        return connection;
    }

    private Client only() {
        assertThat(table.report().clients()).hasSize(1);
        return table.report().clients().getFirst();
    }
}
