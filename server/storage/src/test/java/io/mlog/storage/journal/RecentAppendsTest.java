package io.mlog.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RecentAppendsTest {
    private static final int CAPACITY = 1000;

    private record Added(byte[] bytes, RecentAppends.Copy copy) {}

    @Test
    void aCopyHasItsOwnBytesOrIsGoneAndTheLatestOnesAreNotGone() {
        Random random = new Random(1);
        RecentAppends recent = new RecentAppends(CAPACITY);
        List<Added> all = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            byte[] bytes = new byte[1 + random.nextInt(CAPACITY / 4)];
            random.nextBytes(bytes);
            ByteBuffer source = ByteBuffer.allocate(7 + bytes.length).put(7, bytes);
            all.addFirst(new Added(bytes, Objects.requireNonNull(recent.add(source, 7))));

            for (int age = 0; age < all.size(); age++) {
                Added added = all.get(age);
                ByteBuffer target = ByteBuffer.allocate(added.bytes().length);
                if (added.copy().copyTo(target)) {
                    assertThat(target.array()).isEqualTo(added.bytes());
                } else {
                    assertThat(age).isGreaterThan(2);
                }
            }
        }
    }

    @Test
    void aCopyDoesNotFillATargetOfAnotherSize() {
        RecentAppends.Copy copy =
                Objects.requireNonNull(new RecentAppends(CAPACITY).add(ByteBuffer.allocate(10), 0));

        assertThat(copy.copyTo(ByteBuffer.allocate(20))).isFalse();
    }

    @Test
    void anAppendThatIsLargerThanTheBufferIsNotCopied() {
        assertThat(new RecentAppends(CAPACITY).add(ByteBuffer.allocate(CAPACITY + 1), 0)).isNull();
    }
}
