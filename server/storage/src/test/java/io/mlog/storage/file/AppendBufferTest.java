package io.mlog.storage.file;

import static io.mlog.storage.file.AppendBuffer.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.storage.memory.MemoryFileStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AppendBufferTest {
    private static final int PAGE = 1024;

    private final AppendBuffer buffer =
            new AppendBuffer(PAGE, 4, AppendBuffer.Memory.UNLIMITED, () -> {});
    private final MemoryFileStore store = new MemoryFileStore(() -> 0);

    @Test
    void aReadHasTheBytesOfTheFileOrFailsAndTheLatestAppendsDoNotFail() {
        Random random = new Random(1);
        byte[] file = new byte[100_000];
        random.nextBytes(file);
        long last = NONE;
        for (int end = 0; end < file.length - 100; ) {
            int start = end;
            end += 40 + random.nextInt(60);
            last = buffer.add(ByteBuffer.wrap(file, 0, end), start, start, last, null);
            buffer.add(ByteBuffer.allocate(random.nextInt(40)), 0, end, NONE, null);

            int from = Math.max(0, end - 1 - random.nextInt(2 * PAGE));
            int size = 1 + random.nextInt(end - from);
            ByteBuffer target = ByteBuffer.allocate(7 + size).position(7);
            if (buffer.read(last, target, from, 32)) {
                assertThat(target.flip().position(7)).isEqualTo(ByteBuffer.wrap(file, from, size));
            } else {
                assertThat(end - from).isGreaterThan(PAGE / 4);
                assertThat(target.position()).isEqualTo(7);
            }
        }
    }

    @Test
    void bytesThatWereNotCopiedAreNotRead() throws IOException {
        BufferedFile file = file("a");

        file.remember(buffer, ByteBuffer.allocate(10), 0, 0);
        assertThat(file.readRecent(ByteBuffer.allocate(20), 0)).isFalse();
        file.remember(buffer, ByteBuffer.allocate(10), 0, 15);
        assertThat(file.readRecent(ByteBuffer.allocate(20), 0)).isFalse();
    }

    @Test
    void aCopyThatIsOverwrittenDuringAReadIsNotReturned() {
        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> addAndRead((byte) 1));
        addAndRead((byte) 2);
        other.join();
    }

    private void addAndRead(byte value) {
        byte[] own = new byte[PAGE * 2 / 3];
        Arrays.fill(own, value);
        ByteBuffer target = ByteBuffer.allocate(own.length);
        int wrong = 0;
        for (int i = 0; i < 500_000; i++) {
            long address = buffer.add(ByteBuffer.wrap(own), 0, 0, NONE, null);
            if (buffer.read(address, target.clear(), 0, 1) && !Arrays.equals(target.array(), own)) {
                wrong++;
            }
        }
        assertThat(wrong).isZero();
    }

    @Test
    void anAppendThatIsLargerThanAPageIsNotCopied() {
        assertThat(buffer.add(ByteBuffer.allocate(PAGE), 0, 0, NONE, null)).isEqualTo(NONE);
    }

    @Test
    void anUnwrittenAppendIsNeverOverwritten() throws IOException {
        buffer.deferWrites(true);
        BufferedFile file = file("a");
        assertThat(file.defer(buffer, ByteBuffer.wrap(new byte[] {1, 2, 3}), 0, () -> {})).isTrue();

        int accepted = 0;
        for (int i = 0; i < 10; i++) {
            accepted += buffer.add(ByteBuffer.allocate(900), 0, 0, NONE, null) == NONE ? 0 : 1;
        }

        assertThat(accepted).isEqualTo(4);
        assertThat(buffer.isNearlyFull()).isTrue();
        file.writeBuffered();
        assertThat(store.readFirst(Path.of("/a"), 10))
                .isEqualTo(ByteBuffer.wrap(new byte[] {1, 2, 3}));
        assertThat(buffer.add(ByteBuffer.allocate(900), 0, 0, NONE, null)).isNotEqualTo(NONE);
    }

    @Test
    void aReaderSeesEveryAppendWhileAnotherThreadWritesThem() throws IOException {
        buffer.deferWrites(true);
        byte[] content = new byte[400_000];
        new Random(2).nextBytes(content);
        BufferedFile file = file("a");
        AtomicInteger end = new AtomicInteger();
        CompletableFuture<Void> appender =
                CompletableFuture.runAsync(() -> appendAll(file, content, end));

        Random random = new Random(3);
        for (int reads = 0; !appender.isDone() || reads < 100; reads++) {
            int upTo = end.get();
            int from = Math.max(0, upTo - random.nextInt(8 * PAGE));
            ByteBuffer target = ByteBuffer.allocate(upTo - from);
            assertThat(file.read(target, from)).isEqualTo(upTo - from);
            assertThat(target.flip()).isEqualTo(ByteBuffer.wrap(content, from, upTo - from));
            if (random.nextInt(4) == 0) {
                file.writeBuffered();
            }
        }
        appender.join();
    }

    private void appendAll(BufferedFile file, byte[] content, AtomicInteger end) {
        Random random = new Random(4);
        try {
            for (int at = 0; at < content.length; at = end.get()) {
                int size = Math.min(content.length - at, 1 + random.nextInt(100));
                ByteBuffer bytes = ByteBuffer.wrap(content, at, size);
                if (!file.defer(buffer, bytes, at, () -> {})) {
                    file.write(bytes, at);
                    file.remember(buffer, bytes, at, at);
                }
                end.set(at + size);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private BufferedFile file(String name) throws IOException {
        return new BufferedFile(store.open(Path.of("/", name), FileStore.Open.CREATE));
    }
}
