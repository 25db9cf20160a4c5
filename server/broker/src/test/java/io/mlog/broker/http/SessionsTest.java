package io.mlog.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SessionsTest {
    private long nowMs;
    private final Sessions sessions = new Sessions(1000, () -> nowMs);

    @Test
    void aSessionEndsWithItsLifetime() {
        String token = begin("alice");
        nowMs = 999;
        assertThat(sessions.user(token)).contains("alice");
        nowMs = 1000;
        assertThat(sessions.user(token)).isEmpty();
    }

    @Test
    void aUserWithManySessionsLosesOnlyItsOwn() {
        String other = begin("bob");
        List<String> own =
                Stream.generate(() -> begin("alice")).limit(Sessions.MAX_SESSIONS).toList();
        assertThat(own.stream().flatMap(token -> sessions.user(token).stream()))
                .hasSize(Sessions.MAX_OF_USER);
        assertThat(sessions.user(other)).contains("bob");
    }

    @Test
    void theOldestOfTooManyGivesWay() {
        List<String> all =
                IntStream.rangeClosed(0, Sessions.MAX_SESSIONS)
                        .mapToObj(user -> begin("user-" + user))
                        .toList();
        assertThat(all.stream().filter(token -> sessions.user(token).isEmpty()))
                .containsExactly(all.getFirst());
    }

    private String begin(String user) {
        return sessions.begin(user, () -> true);
    }
}
