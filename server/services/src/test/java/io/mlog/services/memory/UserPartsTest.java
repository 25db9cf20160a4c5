package io.mlog.services.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.Principals;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class UserPartsTest {
    private static final long RESERVE = 1000;

    private final UserParts parts = new UserParts();

    @Test
    void eachUserLeavesHalfOfWhatWasFreeAndAnonymousGetsNothing() {
        assertThat(fill(Principals.ANONYMOUS)).isZero();
        assertThat(fill("User:ann")).isEqualTo(500);
        assertThat(fill("User:bob")).isEqualTo(250);
        assertThat(fill("User:ann")).isZero();
    }

    @Test
    void aUserWhoseItemsComeAndGoIsNotChargedForAnotherUsersLeak() {
        for (int i = 0; i < 2 * RESERVE; i++) {
            AtomicLong size = new AtomicLong(100);
            assertThat(parts.admits("User:bob", 100, RESERVE, RESERVE)).isTrue();
            parts.claim("User:bob", i, 100, size::get);
            if (parts.admits("User:ann", 1, RESERVE, RESERVE)) {
                parts.claim("User:ann", "leak", 1, () -> RESERVE);
            }
            size.set(0);
        }
        assertThat(fill("User:ann")).isEqualTo(50);

        parts.dropClaims();
        assertThat(parts.total()).isEqualTo(50);
    }

    @Test
    void stateIsEvictedOnlyFromAUserWhoHasMore() {
        parts.add("User:ann", 10);
        parts.add("User:bob", 4);

        assertThat(parts.largerThan("User:bob", 5)).contains("User:ann");
        assertThat(parts.largerThan("User:bob", 6)).isEmpty();
        assertThat(parts.largerThan("User:ann", -1)).isEmpty();
    }

    private int fill(String principal) {
        int taken = 0;
        while (parts.tryTake(principal, 1, RESERVE) != null) {
            taken++;
        }
        return taken;
    }
}
