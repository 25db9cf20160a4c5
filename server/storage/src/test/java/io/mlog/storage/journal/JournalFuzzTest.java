package io.mlog.storage.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.scale.FuzzTarget;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.Disk;
import io.mlog.storage.Heard;
import io.mlog.storage.JournaledDisk;
import io.mlog.storage.LogToOpen;
import io.mlog.storage.OpenedLog;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.inspect.FileDump;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.memory.MemoryFileStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Dumps, checks and recovers a data directory after a power loss. An input is its journal: the body
 * of the state file, and then the rounds without their padding. Checksums are repaired, unless a
 * round's checksum is 0.
 */
final class JournalFuzzTest implements FuzzTarget {
    private static final Pattern BEFORE_ROUND = Pattern.compile("(?=mjnl)");
    private static final Path STATE = JournaledDisk.JOURNAL.resolve(JournalState.FILE);
    private static final int RECORDS = 5;

    private final Map<Path, byte[]> files = new TreeMap<>();
    private final List<Path> journalFiles;

    JournalFuzzTest() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            journaled.produce(2);
            journaled.disk.log.truncateTo(1);
            journaled.produce(RECORDS - 1);
            journalFiles = journaled.files();
            copy(journaled.disk.store.crash(MemoryFileStore.Crash.POWER, new Random(1)), Disk.ROOT);
        }
        files.remove(STATE.resolveSibling(JournalState.COPY)); // It would replace an invalid input.
    }

    private void copy(FileStore store, Path directory) throws IOException {
        for (Path path : store.list(directory)) {
            if (store.isDirectory(path)) {
                copy(store, path);
            } else {
                files.put(path, JournalDirectory.read(store, path).array());
            }
        }
    }

    @Test
    void theSeedsAreAccepted() throws Exception {
        checkSeeds();
    }

    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, 1L << 31, 1})
    void aHeadAtWhichNoRoundCanStartIsReported(long head) throws IOException {
        byte[] input = seeds().getFirst();
        ByteBuffer.wrap(input).putLong(Long.BYTES, head);
        assertReported(input, "the address of a round");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ord\0rs", "../ord"})
    void anEntryWithAnInvalidTopicNameIsReported(String topic) throws IOException {
        String journal = new String(seeds().getFirst(), ISO_8859_1);
        assertReported(journal.replace("orders", topic).getBytes(ISO_8859_1), "valid entries");
    }

    private void assertReported(byte[] input, String expected) throws IOException {
        assertThat(accepts(input)).isFalse();
        assertThat(Heard.checking(diskWith(input), Disk.ROOT).findings)
                .extracting(Damage::expected)
                .contains(expected);
    }

    @Override
    public List<byte[]> seeds() {
        ByteArrayOutputStream seed = new ByteArrayOutputStream();
        byte[] state = content(STATE);
        seed.write(state, CheckedFile.HEADER_BYTES, state.length - CheckedFile.HEADER_BYTES);
        for (Path file : journalFiles) {
            for (int at = 0; at < content(file).length; at += RoundHeader.BLOCK_BYTES) {
                RoundHeader round = RoundHeader.read(ByteBuffer.wrap(content(file)), at);
                if (round != null) {
                    seed.write(content(file), at, RoundHeader.BYTES + round.entriesBytes());
                }
            }
        }
        return List.of(seed.toByteArray());
    }

    private byte[] content(Path file) {
        return Objects.requireNonNull(files.get(file));
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        MemoryFileStore store = diskWith(input);
        for (Path file : journalFiles) {
            new FileDump(store, true, _ -> List.of(), _ -> {}).run(file);
        }
        Heard.checking(store, Disk.ROOT);
        Clock clock = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);
        try (DataDirectory data = DataDirectory.open(store, Disk.ROOT, 0, clock, new Random(1))) {
            var log =
                    new LogToOpen(data.found().getFirst(), JournaledDisk.LARGE, ProducerState.NONE);
            return data.openLogs(List.of(log), Runnable::run, (_, _, _) -> {}).getFirst()
                            instanceof OpenedLog.Ready ready
                    && ready.log().logEndOffset() == RECORDS;
        }
    }

    private MemoryFileStore diskWith(byte[] input) throws IOException {
        FuzzTarget.repairBatches(input);
        Iterator<byte[]> pieces =
                BEFORE_ROUND
                        .splitAsStream(new String(input, ISO_8859_1))
                        .map(piece -> piece.getBytes(ISO_8859_1))
                        .iterator();
        ByteBuffer state =
                CheckedFile.encode(FileKind.JOURNAL_STATE, ByteBuffer.wrap(pieces.next()));
        MemoryFileStore store = new MemoryFileStore(() -> 0);
        // An entry can name any position, and this store has no sparse files.
        store.faults().capacityBytes(256 << 10);
        for (Path path : files.keySet()) {
            store.createDirectories(Objects.requireNonNull(path.getParent()));
            try (StoreFile file = store.open(path, FileStore.Open.CREATE)) {
                if (journalFiles.contains(path)) {
                    file.write(rounds(pieces, content(path).length), 0);
                } else {
                    file.write(path.equals(STATE) ? state : ByteBuffer.wrap(content(path)), 0);
                }
            }
        }
        return store;
    }

    private static ByteBuffer rounds(Iterator<byte[]> pieces, int fileBytes) {
        ByteBuffer file = ByteBuffer.allocate(fileBytes);
        for (int at = 0; at < fileBytes && pieces.hasNext(); at += RoundHeader.BLOCK_BYTES) {
            ByteBuffer block = file.slice(at, RoundHeader.BLOCK_BYTES);
            block.put(0, Arrays.copyOf(pieces.next(), block.limit()));
            RoundHeader round = Objects.requireNonNull(RoundHeader.read(block, 0));
            if (block.getInt(4) != 0
                    && round.entriesBytes() >= 0
                    && round.entriesBytes() <= block.limit() - RoundHeader.BYTES) {
                round.write(block);
            }
        }
        return file;
    }
}
