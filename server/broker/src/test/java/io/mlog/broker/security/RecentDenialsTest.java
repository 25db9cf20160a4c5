package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.security.SecurityReport.Attempt;
import io.mlog.services.security.SecurityReport.Denial;
import org.junit.jupiter.api.Test;

class RecentDenialsTest {
    private final RecentDenials denials = new RecentDenials();

    @Test
    void aRepeatedDenialIsCountedAndBecomesTheNewest() {
        denials.add(write("a"), 1);
        denials.add(write("b"), 2);
        denials.add(write("a"), 3);

        assertThat(denials.newestFirst())
                .containsExactly(new Denial(write("a"), 2, 3), new Denial(write("b"), 1, 2));
    }

    @Test
    void clientsCannotMakeTheListOrItsNamesGrow() {
        for (int i = 0; i < 1000; i++) {
            denials.add(write(i + "x".repeat(30_000)), i);
        }

        assertThat(denials.newestFirst())
                .hasSize(RecentDenials.MAX_DENIALS)
                .allMatch(each -> each.attempt().name().length() == 512);
        assertThat(denials.newestFirst().getFirst().lastMs()).isEqualTo(999);
    }

    private static Attempt write(String topic) {
        return new Attempt("User:alice", "127.0.0.1", Operation.WRITE, ResourceType.TOPIC, topic);
    }
}
