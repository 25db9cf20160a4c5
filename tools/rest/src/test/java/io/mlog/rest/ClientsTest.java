package io.mlog.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.admin.ClientPool;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.fixtures.FakeCaller;
import io.mlog.fixtures.ManualTimer;
import io.mlog.fixtures.Unused;
import io.mlog.model.Acks;
import io.mlog.model.HostPort;
import io.mlog.model.KeyPartitioner;
import io.mlog.model.StickyPartitioner;
import io.mlog.model.TopicId;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.services.http.Frontends;
import io.mlog.services.http.HttpSender;
import io.mlog.services.http.Pages;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The clients and the memory of callers. No request is sent, so the clients never connect. */
class ClientsTest {
    private final MemoryBudget budget = new MemoryBudget(100 << 20);
    private final RestMemory memory = new RestMemory(budget);
    private final ManualTimer timer = new ManualTimer();
    private final ClientPool pool =
            new ClientPool(
                    new Frontends.Context(
                            new Pages.Network(
                                    new HostPort("127.0.0.1", 1),
                                    UnaryOperator.identity(),
                                    Map.of(),
                                    Optional.empty(),
                                    List.of("a-key-of-22-characters-or-more")),
                            budget,
                            Unused.workers(),
                            timer));
    private final Clients clients = new Clients(pool, memory);

    @AfterEach
    void closingReleasesTheMemory() {
        pool.close();
        assertThat(budget.usedBytes(MemoryKind.WAITING_REQUESTS)).isZero();
    }

    @Test
    void aClientIsSharedOnlyByTheSameUserAndAddress() {
        assertThat(session("ann", "127.0.0.1"))
                .isSameAs(session("ann", "127.0.0.1"))
                .isNotSameAs(session("ann", "127.0.0.2"))
                .isNotSameAs(session("bob", "127.0.0.1"));
    }

    @Test
    void atTheLimitAnUnusedClientIsClosedAndOneInUseIsKept() {
        AdminClient busy =
                clients.with(
                        sender("User:busy", "127.0.0.1"),
                        inUse -> {
                            AdminClient kept = inUse.admin();
                            long bytesOfOne = budget.usedBytes(MemoryKind.WAITING_REQUESTS);
                            for (int i = 0; i < ClientPool.Lane.RECORDS.maxEntries + 2; i++) {
                                var _ = session("user" + i, "127.0.0.1");
                            }
                            assertThat(budget.usedBytes(MemoryKind.WAITING_REQUESTS))
                                    .isPositive()
                                    .isEqualTo(ClientPool.Lane.RECORDS.maxEntries * bytesOfOne);
                            return kept;
                        });

        assertThat(session("busy", "127.0.0.1")).isSameAs(busy);
    }

    @Test
    void theRecordRoutesDoNotEvictTheConsolesClients() {
        HttpSender ann = sender("User:ann", "127.0.0.1");
        ClientPool.Entry console = pool.with(ClientPool.Lane.CONSOLE, ann, entry -> entry);

        for (int i = 0; i <= ClientPool.Lane.RECORDS.maxEntries; i++) {
            var _ = clients.with(sender("User:user" + i, "127.0.0.1"), session -> session);
        }

        ClientPool.Entry later = pool.with(ClientPool.Lane.CONSOLE, ann, entry -> entry);
        assertThat(later).isSameAs(console);
    }

    @Test
    void anIdleClientIsClosedAfterAMinute() throws Exception {
        var _ = session("ann", "127.0.0.1");
        assertThat(budget.usedBytes(MemoryKind.WAITING_REQUESTS)).isPositive();

        timer.pass(60_000);

        Await.eventually(() -> budget.usedBytes(MemoryKind.WAITING_REQUESTS) == 0);
    }

    @Test
    void withoutAuthenticationAllAddressesShareAClient() {
        assertThat(
                        Stream.of("127.0.0.1", "127.0.0.2")
                                .map(host -> sender("User:ANONYMOUS", host, false))
                                .map(caller -> clients.with(caller, Clients.Session::admin))
                                .distinct())
                .hasSize(1);
    }

    @Test
    @Timeout(20)
    void aUsersWritesLeaveRoomForOthersAndStopWaitingAfterADisconnect() {
        long bytes = budget.shareBytes(MemoryKind.WORK) / 10;
        HttpSender gone = sender("User:ann", "127.0.0.2");

        memory.forWrite(
                sender("User:ann", "127.0.0.1"),
                bytes,
                _ -> {
                    CompletableFuture<String> waiting =
                            CompletableFuture.supplyAsync(
                                    () -> memory.forWrite(gone, bytes, _ -> "written"));
                    String other =
                            memory.forWrite(sender("User:bob", "127.0.0.1"), bytes, _ -> "written");
                    gone.finished().complete(null);
                    assertThatThrownBy(waiting::join).hasMessageContaining("disconnected");
                    return other;
                });

        assertThat(budget.usedBytes(MemoryKind.WORK)).isZero();
    }

    @Test
    void nothingIsDeliveredForAClientThatHasGone() {
        HttpSender gone = sender("User:ann", "127.0.0.1");
        gone.finished().complete(null);
        Delivery delivery =
                new Delivery(
                        new TopicLayout("orders", new TopicId(1, 2), 1, 1000, KeyPartitioner.ANY),
                        List.of(
                                new PostedRecord(
                                        0, 0, OptionalInt.empty(), NewRecord.of(Bytes.utf8("a")))),
                        new StickyPartitioner.ByTopic(1));

        assertThatThrownBy(
                        () -> delivery.send(session("ann", "127.0.0.1").records(), Acks.ALL, gone))
                .hasMessageContaining("disconnected");
    }

    private static HttpSender sender(String principal, String host) {
        return sender(principal, host, true);
    }

    private static HttpSender sender(String principal, String host, boolean isKnownByHost) {
        return new HttpSender(
                new FakeCaller(principal, (_, _, _) -> true, List.of()),
                host,
                isKnownByHost,
                true,
                false,
                new CompletableFuture<>(),
                () -> false,
                () -> true);
    }

    private AdminClient session(String user, String host) {
        return clients.with(sender("User:" + user, host), Clients.Session::admin);
    }
}
