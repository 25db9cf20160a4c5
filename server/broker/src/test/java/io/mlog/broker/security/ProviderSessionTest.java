package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.security.SingleSignOn.Grant;
import io.mlog.core.access.UserGroups;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The renewal of a console session, by a clock that the test sets. Tokens last 100 s. */
final class ProviderSessionTest {
    private final MemoryBudget budget = new MemoryBudget(100 << 20);
    private final List<String> sent = new ArrayList<>();
    private CompletableFuture<Grant> response = new CompletableFuture<>();
    private long nowMs;
    private final ProviderSession session =
            new ProviderSession(
                    grant("ann", "first", "Group:eng"),
                    this::refresh,
                    new LoginMemory(budget),
                    () -> nowMs);

    private CompletableFuture<Grant> refresh(String token) {
        sent.add(token);
        response = new CompletableFuture<>();
        return response;
    }

    private static Grant grant(String user, String refreshToken, String... groups) {
        return new Grant(
                new Exchange.Vouched(UserGroups.of("User:" + user, List.of(groups)), 100_000),
                Optional.of(refreshToken));
    }

    private CompletableFuture<Optional<List<String>>> groupsAt(long seconds) {
        nowMs = seconds * 1000;
        return session.user().thenApply(user -> user.map(UserGroups::groups));
    }

    @Test
    void aRefreshReplacesTheGroupsAndDelaysNoRequestBeforeTheExpiry() {
        assertThat(groupsAt(49)).isCompletedWithValue(Optional.of(List.of("Group:eng")));
        assertThat(sent).isEmpty();
        assertThat(groupsAt(50)).isCompletedWithValue(Optional.of(List.of("Group:eng")));
        assertThat(groupsAt(70)).isCompleted();
        response.complete(grant("ann", "second"));

        assertThat(groupsAt(120)).isCompletedWithValue(Optional.of(List.of()));
        assertThat(sent).containsExactly("first", "second");
    }

    @Test
    void afterTheExpiryRequestsShareOneRefresh() {
        var first = groupsAt(100);
        var second = groupsAt(101);
        assertThat(first).isNotDone();

        response.complete(grant("ann", "second", "Group:sales"));

        assertThat(List.of(first.join(), second.join()))
                .containsOnly(Optional.of(List.of("Group:sales")));
        assertThat(sent).hasSize(1);
    }

    @Test
    void anOutageEndsTheSessionOnlyAfterTheExpiry() {
        assertThat(groupsAt(50)).isCompleted();
        response.completeExceptionally(new MlogException(ErrorCode.REQUEST_TIMED_OUT, "down"));
        assertThat(groupsAt(59).join()).isPresent();
        assertThat(sent).hasSize(1);

        var late = groupsAt(100);
        response.completeExceptionally(new MlogException(ErrorCode.REQUEST_TIMED_OUT, "down"));

        assertThat(late.join()).isEmpty();
        assertEnded();
    }

    @Test
    void aRejectedRefreshEndsTheSessionAtOnce() {
        assertThat(groupsAt(50)).isCompleted();
        response.completeExceptionally(
                new MlogException(ErrorCode.SASL_AUTHENTICATION_FAILED, "revoked"));
        assertEnded();
    }

    @Test
    void unchangedGroupsAreRenewedWhileTheMemoryIsUsedUp() {
        LoginMemory memory = new LoginMemory(budget);
        UserGroups ann = UserGroups.of("User:ann", List.of("Group:eng"));
        LoginMemory.Held first = memory.hold(ann, 0, null);
        assertThatThrownBy(() ->
                        IntStream.range(0, 10_000_000).forEach(_ -> memory.hold(ann, 0, null)))
                .hasMessageContaining("use their whole memory");

        assertThat(memory.hold(ann, 0, first).user()).isEqualTo(ann);
    }

    @Test
    void aRefreshCannotChangeTheUser() {
        assertThat(groupsAt(50)).isCompleted();
        response.complete(grant("bob", "second"));
        assertEnded();
    }

    @Test
    void aRefreshThatFollowsTheLogoutKeepsNoMemory() {
        assertThat(budget.usedBytes(MemoryKind.WAITING_REQUESTS)).isPositive();
        assertThat(groupsAt(50)).isCompleted();
        session.end();
        response.complete(grant("ann", "second", "Group:eng"));
        assertEnded();
    }

    private void assertEnded() {
        assertThat(session.isActive()).isFalse();
        assertThat(session.user()).isCompletedWithValue(Optional.empty());
        assertThat(budget.usedBytes(MemoryKind.WAITING_REQUESTS)).isZero();
    }
}
