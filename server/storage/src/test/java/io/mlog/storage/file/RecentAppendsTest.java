package io.mlog.storage.file;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RecentAppendsTest {
    private static final int CAPACITY = 1000;

    private final RecentAppends recent = new RecentAppends(CAPACITY);

    @Test
    void aReadHasTheBytesOfTheFileOrFailsAndTheLatestAppendsDoNotFail() {
        Random random = new Random(1);
        byte[] file = new byte[100_000];
        random.nextBytes(file);
        RecentAppends.Copy copy = null;
        for (int end = 0; end < file.length - 100; ) {
            int start = end;
            end += 40 + random.nextInt(60);
            copy = requireNonNull(recent.add(ByteBuffer.wrap(file, 0, end), start, start, copy));
            recent.add(ByteBuffer.allocate(random.nextInt(40)), 0, end, null);

            int from = Math.max(0, end - 1 - random.nextInt(CAPACITY));
            int size = 1 + random.nextInt(end - from);
            ByteBuffer target = ByteBuffer.allocate(7 + size).position(7);
            if (copy.read(target, from)) {
                assertThat(target.flip().position(7)).isEqualTo(ByteBuffer.wrap(file, from, size));
            } else {
                assertThat(end - from).isGreaterThan(CAPACITY / 4);
                assertThat(target.position()).isEqualTo(7);
            }
        }
    }

    @Test
    void bytesThatWereNotCopiedAreNotRead() {
        ByteBuffer ten = ByteBuffer.allocate(10);
        var first = requireNonNull(recent.add(ten, 0, 0, null));
        var afterAGap = requireNonNull(recent.add(ten, 0, 15, first));
        var elsewhere = requireNonNull(new RecentAppends(CAPACITY).add(ten, 0, 10, first));

        assertThat(first.read(ByteBuffer.allocate(20), 0)).isFalse();
        assertThat(afterAGap.read(ByteBuffer.allocate(20), 0)).isFalse();
        assertThat(elsewhere.read(ByteBuffer.allocate(20), 0)).isFalse();
    }

    @Test
    void aCopyThatIsOverwrittenDuringAReadIsNotReturned() {
        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> addAndRead((byte) 1));
        addAndRead((byte) 2);
        other.join();
    }

    private void addAndRead(byte value) {
        byte[] own = new byte[CAPACITY * 2 / 3];
        Arrays.fill(own, value);
        ByteBuffer target = ByteBuffer.allocate(own.length);
        int wrong = 0;
        for (int i = 0; i < 500_000; i++) {
            var copy = requireNonNull(recent.add(ByteBuffer.wrap(own), 0, 0, null));
            if (copy.read(target.clear(), 0) && !Arrays.equals(target.array(), own)) {
                wrong++;
            }
        }
        assertThat(wrong).isZero();
    }

    @Test
    void anAppendThatIsLargerThanTheBufferIsNotCopied() {
        assertThat(recent.add(ByteBuffer.allocate(CAPACITY + 1), 0, 0, null)).isNull();
    }
}
