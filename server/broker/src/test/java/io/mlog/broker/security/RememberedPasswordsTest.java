package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.access.Credential;
import io.mlog.model.ScramMechanism;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RememberedPasswordsTest {
    private static final Map<ScramMechanism, Credential> STORED =
            Map.of(
                    ScramMechanism.SHA_256,
                    Credential.ofPassword(ScramMechanism.SHA_256, new byte[] {1}, "secret"));

    private long nowMs;
    private final RememberedPasswords remembered = new RememberedPasswords(() -> nowMs);

    @Test
    void aPasswordIsRememberedForItsUserAndCredentialsForAMinute() {
        remembered.add("alice", "secret", STORED);
        nowMs = RememberedPasswords.LIFETIME_MS - 1;

        assertThat(remembered.contains("alice", "secret", STORED)).isTrue();
        assertThat(remembered.contains("alice", "guess", STORED)).isFalse();
        assertThat(remembered.contains("bob", "secret", STORED)).isFalse();
        assertThat(remembered.contains("alice", "secret", Map.of())).isFalse();
        nowMs++;
        assertThat(remembered.contains("alice", "secret", STORED)).isFalse();
    }

    @Test
    void theOldestUserIsForgottenAtTheLimit() {
        for (int i = 0; i <= RememberedPasswords.MAX_USERS; i++) {
            remembered.add("user" + i, "secret", STORED);
        }

        assertThat(remembered.contains("user0", "secret", STORED)).isFalse();
        assertThat(remembered.contains("user1", "secret", STORED)).isTrue();
    }
}
