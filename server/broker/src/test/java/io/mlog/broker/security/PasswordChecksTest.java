package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.config.BrokerConfig;
import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.AccessImage;
import io.mlog.core.access.Credential;
import io.mlog.fixtures.Unused;
import io.mlog.model.ScramMechanism;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Passwords sent over HTTP, while the test holds up the thread that derives keys. */
class PasswordChecksTest {
    private static final String HOST = "127.0.0.1";
    private static final BrokerConfig CONFIG =
            BrokerConfig.ofFlags(
                    "--login=required", "--cluster-key=a-key-of-22-characters-or-more");
    private static final AccessImage ACCESS =
            AccessImage.EMPTY.with(
                    List.of(
                            new AccessEdit.SetCredential(
                                    "alice",
                                    Credential.ofPassword(
                                            ScramMechanism.SHA_256, new byte[] {1}, "secret"))));

    private volatile CompletableFuture<Boolean> deriving = CompletableFuture.completedFuture(true);
    private volatile long nowMs;
    private final Logins logins =
            new Logins(
                    CONFIG.security(),
                    new Passwords(CONFIG.node().clusterKeys(), this::access),
                    Optional.empty(),
                    Optional.empty(),
                    new AuditLog(_ -> {}, () -> nowMs),
                    () -> nowMs,
                    Unused.workers());

    private AccessImage access() {
        if (Thread.currentThread().getName().equals("mlog-passwords")) {
            deriving.join();
        }
        return ACCESS;
    }

    @AfterEach
    void close() {
        logins.close();
        deriving.complete(true);
    }

    @Test
    void aRememberedPasswordIsRejectedLikeAGuessWhileItsHostHasNoPlace() {
        rememberAndHoldUp();
        for (int i = 0; i < Logins.MAX_WAITING_OF_HOST; i++) {
            logins.verifyPassword("user" + i, "guess", HOST);
        }

        assertThat(verify("secret").handle((_, failure) -> String.valueOf(failure)).join())
                .contains("too many authentication attempts are pending");
    }

    @Test
    void aRememberedPasswordDoesNotPassAPendingGuess() {
        rememberAndHoldUp();
        assertThat(verify("secret")).isCompletedWithValue(true);
        CompletableFuture<Boolean> guess = verify("guess");

        CompletableFuture<Boolean> right = verify("secret");

        assertThat(right).isNotDone();
        assertThat(logins.verifyPassword("alice", "secret", "127.0.0.2"))
                .isCompletedWithValue(true);
        deriving.complete(true);
        assertThat(guess.join()).isFalse();
        assertThat(right.join()).isTrue();
        nowMs = 1000;
        assertThat(verify("secret")).isCompletedWithValue(true);
    }

    @Test
    void concurrentFirstRequestsShareOneCheck() {
        deriving = new CompletableFuture<>();
        List<CompletableFuture<Boolean>> all =
                IntStream.range(0, 2 * Logins.MAX_WAITING_OF_HOST)
                        .mapToObj(_ -> verify("secret"))
                        .toList();

        deriving.complete(true);

        assertThat(all).allMatch(CompletableFuture::join);
    }

    private void rememberAndHoldUp() {
        assertThat(verify("secret").join()).isTrue();
        deriving = new CompletableFuture<>();
    }

    private CompletableFuture<Boolean> verify(String password) {
        return logins.verifyPassword("alice", password, HOST);
    }
}
