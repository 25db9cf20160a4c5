package io.mlog.core.metadata.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SharedMapTest {
    @Test
    void randomChangesGiveTheEntriesOfAHashMapAndAreFoundAgain() {
        Random random = new Random(1);
        Map<Integer, Integer> expected = new HashMap<>();
        SharedMap<Integer, Integer> map = SharedMap.copyOf(expected);
        for (int round = 1; round <= 200; round++) {
            // The last three digits of a value are its key.
            Map<Integer, @Nullable Integer> changes = new HashMap<>();
            for (int key : random.ints(random.nextInt(30), 0, 1000).toArray()) {
                changes.put(key, random.nextBoolean() ? null : 1000 * round + key);
            }
            SharedMap<Integer, Integer> next = map.with(changes);
            assertThat(new HashMap<>(map)).isEqualTo(expected);
            changes.forEach((key, value) -> expected.compute(key, (_, _) -> value));
            assertThat(expected).isEqualTo(next);

            Map<Integer, Integer> replayed = new HashMap<>(map);
            next.forEachChange(
                    map,
                    (before, after) -> {
                        int key = Objects.requireNonNull(before == null ? after : before) % 1000;
                        assertThat(before).isEqualTo(replayed.get(key)).isNotEqualTo(after);
                        replayed.compute(key, (_, _) -> after);
                    });
            assertThat(replayed).isEqualTo(expected);
            map = next;
        }
    }
}
