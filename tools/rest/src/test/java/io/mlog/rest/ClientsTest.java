package io.mlog.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.client.AdminClient;
import io.mlog.model.Acks;
import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.services.MemoryBudget;
import io.mlog.services.MemoryKind;
import io.mlog.services.Pages;
import io.mlog.services.RecordApi;
import java.util.List;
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
    private final Clients clients =
            new Clients(
                    new Pages.Network(
                            new HostPort("127.0.0.1", 1),
                            UnaryOperator.identity(),
                            Optional.empty(),
                            List.of("a-key-of-22-characters-or-more")),
                    memory);

    private record Caller(
            String principal, String host, boolean isKnownByHost, CompletableFuture<Void> finished)
            implements RecordApi.Client {
        Caller(String principal, String host) {
            this(principal, host, true, new CompletableFuture<>());
        }

        @Override
        public boolean hasRoomForRecords() {
            return true;
        }
    }

    @AfterEach
    void closingReleasesTheMemory() {
        clients.close();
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
                        new Caller("User:busy", "127.0.0.1"),
                        inUse -> {
                            long bytesOfOne = budget.usedBytes(MemoryKind.WAITING_REQUESTS);
                            for (int i = 0; i < Clients.MAX_OPEN + 2; i++) {
                                var _ = session("user" + i, "127.0.0.1");
                            }
                            assertThat(budget.usedBytes(MemoryKind.WAITING_REQUESTS))
                                    .isPositive()
                                    .isEqualTo(Clients.MAX_OPEN * bytesOfOne);
                            return inUse.admin();
                        });

        assertThat(session("busy", "127.0.0.1")).isSameAs(busy);
    }

    @Test
    void withoutAuthenticationAllAddressesShareAClient() {
        assertThat(
                        Stream.of("127.0.0.1", "127.0.0.2")
                                .map(host ->
                                        new Caller(
                                                "User:ANONYMOUS",
                                                host,
                                                false,
                                                new CompletableFuture<>()))
                                .map(caller -> clients.with(caller, Clients.Session::admin))
                                .distinct())
                .hasSize(1);
    }

    @Test
    @Timeout(20)
    void aUsersWritesLeaveRoomForOthersAndStopWaitingAfterADisconnect() {
        long bytes = budget.shareBytes(MemoryKind.WORK) / 10;
        Caller gone = new Caller("User:ann", "127.0.0.2");

        memory.forWrite(
                new Caller("User:ann", "127.0.0.1"),
                bytes,
                _ -> {
                    CompletableFuture<String> waiting =
                            CompletableFuture.supplyAsync(
                                    () -> memory.forWrite(gone, bytes, _ -> "written"));
                    String other =
                            memory.forWrite(
                                    new Caller("User:bob", "127.0.0.1"), bytes, _ -> "written");
                    gone.finished().complete(null);
                    assertThatThrownBy(waiting::join).hasMessageContaining("disconnected");
                    return other;
                });

        assertThat(budget.usedBytes(MemoryKind.WORK)).isZero();
    }

    @Test
    void nothingIsDeliveredForAClientThatHasGone() {
        Caller gone = new Caller("User:ann", "127.0.0.1");
        gone.finished().complete(null);
        Delivery delivery =
                new Delivery(
                        new TopicLayout("orders", new TopicId(1, 2), 1, 1000),
                        List.of(
                                new PostedRecord(
                                        0, 0, OptionalInt.empty(), NewRecord.of(Bytes.utf8("a")))),
                        0);

        assertThatThrownBy(
                        () -> delivery.send(session("ann", "127.0.0.1").records(), Acks.ALL, gone))
                .hasMessageContaining("disconnected");
    }

    private AdminClient session(String user, String host) {
        return clients.with(new Caller("User:" + user, host), Clients.Session::admin);
    }
}
