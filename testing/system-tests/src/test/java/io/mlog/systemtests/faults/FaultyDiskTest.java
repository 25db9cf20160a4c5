package io.mlog.systemtests.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.systemtests.faults.FaultyDisk.Manner;
import io.mlog.systemtests.faults.RecordedDisk.Entry;
import io.mlog.systemtests.faults.RecordedDisk.Flush;
import io.mlog.systemtests.faults.RecordedDisk.Write;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class FaultyDiskTest {
    private static final int BYTES = 64 << 20;
    private static final int MOST_RECORDED = 256 << 20;

    @TempDir Path folder;
    private FaultyDisk disk;
    private boolean unmounted;

    @BeforeEach
    void mount() throws Exception {
        FaultyDisk.requireOrSkip();
        disk =
                FaultyDisk.mountRecorded(
                        folder.resolve("disk"), BYTES, FileSystem.EXT4, MOST_RECORDED);
    }

    @AfterEach
    void unmount() throws Exception {
        if (disk != null && !unmounted) {
            disk.close();
            assertThat(Files.readString(Path.of("/proc/mounts"))).doesNotContain(folder.toString());
        }
    }

    @Test
    void aFlushHangsUntilTheDiskIsTold() throws Exception {
        disk.hang();
        CompletableFuture<Void> forced = CompletableFuture.runAsync(() -> force("hanging"));
        assertThatThrownBy(() -> forced.get(300, TimeUnit.MILLISECONDS))
                .isInstanceOf(TimeoutException.class);
        disk.heal();
        forced.get(60, TimeUnit.SECONDS);
    }

    @Test
    void aSlowDiskTakesItsTime() throws Exception {
        disk.behave(Manner.PROMPT, Manner.slow(Duration.ofMillis(70)));
        long began = System.nanoTime();
        force("late");
        assertThat(System.nanoTime() - began).isGreaterThanOrEqualTo(70_000_000);
    }

    @Test
    void aFailedWriteReachesWhoeverForces() throws Exception {
        disk.behave(Manner.FAILING, Manner.PROMPT);
        assertThatThrownBy(() -> force("in vain")).hasCauseInstanceOf(IOException.class);
    }

    @Test
    void aFullDiskTakesNothingUntilThereIsRoom() throws Exception {
        disk.fill(0);
        assertThatThrownBy(() -> force("too much")).hasRootCauseMessage("No space left on device");
        disk.free();
        force("enough room");
        disk.fill(8 << 20);
        assertThat(Files.getFileStore(disk.root()).getUsableSpace()).isBetween(7L << 20, 8L << 20);
    }

    @Test
    void theRecordHasWhatWasForcedBeforeTheFlushThatForcedIt() throws Exception {
        force("a text that is nowhere else");
        long forcedNanos = System.nanoTime();

        List<Entry> entries = record();
        int written = indexOfWrite(entries, "a text that is nowhere else");
        Optional<Entry> flush =
                entries.stream().skip(written).filter(Flush.class::isInstance).findFirst();
        assertThat(entries.get(written).nanos()).isLessThan(flush.orElseThrow().nanos());
        assertThat(flush.get().nanos()).isLessThan(forcedNanos);
    }

    @Test
    void theRecordPlayedBackIsTheDisk() throws Exception {
        force("something");
        disk.close();

        Path copy = folder.resolve("copy");
        try (RandomAccessFile file = new RandomAccessFile(copy.toFile(), "rw")) {
            file.setLength(BYTES);
            for (Entry entry : record()) {
                if (entry instanceof Write write) {
                    file.seek(write.position());
                    file.write(write.bytes());
                }
            }
        }
        assertThat(Files.mismatch(copy, folder.resolve("disk/image"))).isEqualTo(-1);
        unmounted = true;
    }

    private List<Entry> record() throws IOException {
        List<Entry> entries = new ArrayList<>();
        try (RecordedDisk record = RecordedDisk.open(disk.record())) {
            for (var next = record.next(); next.isPresent(); next = record.next()) {
                entries.add(next.get());
            }
        }
        return entries;
    }

    private static int indexOfWrite(List<Entry> entries, String text) {
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i) instanceof Write write
                    && new String(write.bytes(), StandardCharsets.ISO_8859_1).contains(text)) {
                return i;
            }
        }
        throw new AssertionError("nothing with \"%s\" was written".formatted(text));
    }

    /** Writes a file and waits until it is on the disk. */
    private void force(String text) {
        Path file = disk.root().resolve("file");
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
            channel.force(true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
