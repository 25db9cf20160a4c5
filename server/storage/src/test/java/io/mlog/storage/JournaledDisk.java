package io.mlog.storage;

import io.mlog.storage.file.AppendBuffer;
import io.mlog.storage.journal.Journal;
import io.mlog.storage.journal.JournalCheckpointer;
import io.mlog.storage.journal.JournalDirectory;
import io.mlog.storage.journal.JournalRound;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.segment.LogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs the rounds and checkpoints of the journal of a {@link Disk} on the test's thread. */
public final class JournaledDisk implements AutoCloseable {
    public static final Path JOURNAL = Disk.ROOT.resolve(JournalDirectory.NAME);

    /** Segments that are not rolled, so that every small append goes to the journal. */
    public static final LogConfig LARGE = new LogConfig(1 << 20, 1_000_000, 100, 100_000);

    public final Disk disk;

    /** Counts the pages of the append buffer. */
    public final CountedMemory memory = new CountedMemory();

    private final long maxBytes;
    private @Nullable Journal maintained;
    private @Nullable JournalCheckpointer checkpointer;
    private long nowMs;

    /** A budget whose limit a test can change. */
    public static final class CountedMemory implements AppendBuffer.Memory {
        public long limitBytes = Long.MAX_VALUE;
        public long usedBytes;

        @Override
        public boolean take(int bytes) {
            boolean fits = usedBytes + bytes <= limitBytes;
            usedBytes += fits ? bytes : 0;
            return fits;
        }

        @Override
        public void release(int bytes) {
            usedBytes -= bytes;
        }

        @Override
        public boolean isShort() {
            return usedBytes > limitBytes;
        }
    }

    public JournaledDisk(Disk disk) {
        this(disk, Journal.MIN_BYTES);
    }

    public JournaledDisk(Disk disk, long maxBytes) {
        this.disk = disk;
        this.maxBytes = maxBytes;
        activate();
    }

    public static JournaledDisk withLargeSegments() throws IOException {
        return new JournaledDisk(Disk.with(LARGE));
    }

    public Journal journal() {
        return disk.directory.journal();
    }

    /** Asks for a round, and lets the checkpointer create a journal if it can. */
    public void activate() {
        journal().begin(1);
        maintain();
    }

    /** Runs the background work that is due. */
    public void maintain() {
        while (step() == 0) {
            // Each step does a part.
        }
    }

    public long step() {
        if (checkpointer == null || maintained != journal()) {
            maintained = journal();
            checkpointer = new JournalCheckpointer(maintained, maxBytes, memory, () -> {});
        }
        return checkpointer.step(nowMs);
    }

    /** Lets time pass, and runs the background work that is due then. */
    public void after(long ms) {
        maintain();
        nowMs += ms;
        maintain();
    }

    /** Flushes these logs as the flusher does; returns whether the journal took all of them. */
    public boolean flush(PartitionLog... logs) {
        JournalRound round = journal().begin(logs.length);
        List<Runnable> endings = new ArrayList<>();
        for (PartitionLog log : logs) {
            Runnable ending = round == null ? null : log.addTo(round, () -> {});
            if (ending != null) {
                endings.add(ending);
            }
        }
        if (round != null && !round.isEmpty() && !(round.write() && round.fsync())) {
            endings.clear();
        }
        endings.forEach(Runnable::run);
        for (PartitionLog log : logs) {
            if (log.flushedOffset() < log.logEndOffset()) {
                log.flush();
            }
        }
        return endings.size() == logs.length;
    }

    /** Appends and flushes records one by one; returns how many the journal took. */
    public int produce(int count) {
        int journaled = 0;
        for (int i = 0; i < count; i++) {
            disk.appendMany(1);
            journaled += flush(disk.log) ? 1 : 0;
            maintain();
        }
        return journaled;
    }

    /** Crashes, recovers, and returns all records. */
    public List<String> after(Crash crash) throws IOException {
        disk.crash(crash);
        return disk.readAll();
    }

    /** The journal's files, in order. */
    public List<Path> files() throws IOException {
        return disk.store.list(JOURNAL).stream()
                .filter(file -> JournalDirectory.number(file).isPresent())
                .toList();
    }

    /** The directory format in the identity file. */
    public int format() throws IOException {
        Path file = Disk.ROOT.resolve(DirectoryMetadata.IDENTITY);
        return new DirectoryMetadata(disk.store, Disk.ROOT).readIdentity(file).format();
    }

    /** Appends one record that is too large for the journal, and fsyncs its segment. */
    String appendLarge() {
        String value = "y".repeat(5000);
        long offset = disk.append(1, value);
        disk.log.flush();
        return offset + "=" + value;
    }

    @Override
    public void close() {
        disk.close();
    }
}
