package io.mlog.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.HostPort;
import io.mlog.services.MemoryBudget;
import io.mlog.services.MemoryKind;
import io.mlog.services.Pages;
import io.mlog.services.RecordApi;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** No request is sent, so the clients never connect. */
class ClientsTest {
    private final MemoryBudget budget = new MemoryBudget(100 << 20);
    private final Clients clients =
            new Clients(
                    new Pages.Network(
                            new HostPort("127.0.0.1", 1),
                            UnaryOperator.identity(),
                            Optional.empty(),
                            List.of("a-key-of-22-characters-or-more")),
                    new RestMemory(budget));

    private record Caller(String principal, String host) implements RecordApi.Client {
        @Override
        public CompletableFuture<Void> finished() {
            return new CompletableFuture<>();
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
        Clients.Session busy =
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
                            return inUse;
                        });

        assertThat(session("busy", "127.0.0.1")).isSameAs(busy);
    }

    private Clients.Session session(String user, String host) {
        return clients.with(new Caller("User:" + user, host), session -> session);
    }
}
