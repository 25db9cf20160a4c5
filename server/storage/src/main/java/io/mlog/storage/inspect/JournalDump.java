package io.mlog.storage.inspect;

import io.mlog.storage.file.Damage;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.journal.Address;
import io.mlog.storage.journal.JournalDirectory;
import io.mlog.storage.journal.JournalEntry;
import io.mlog.storage.journal.RoundHeader;
import io.mlog.storage.segment.BatchBoundary;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * Prints the rounds of one journal file, with their entries and batches. Rounds from an earlier use
 * of the file are left out. One use, one thread.
 */
final class JournalDump {
    private static final int UNKNOWN = -1;

    private final FileStore store;
    private final Path path;
    private final boolean records;
    private final Consumer<DumpLine> sink;
    private long damages;

    JournalDump(FileStore store, Path path, boolean records, Consumer<DumpLine> sink) {
        this.store = store;
        this.path = path;
        this.records = records;
        this.sink = sink;
    }

    /** Returns the number of corrupt or torn places. */
    long run() throws IOException {
        ByteBuffer bytes = JournalDirectory.read(store, path);
        RoundHeader first = RoundHeader.read(bytes, 0);
        // A copy under another name has the number of its first round.
        int number =
                JournalDirectory.number(path)
                        .orElse(first == null ? UNKNOWN : Address.file(first.address()));
        try (StoreFile file = store.open(path, FileStore.Open.READ)) {
            sink.accept(FileDump.file(path, "journal", file.size()));
            int end = 0;
            for (int at = 0; at < bytes.limit(); at = Math.max(end, at + RoundHeader.BLOCK_BYTES)) {
                RoundHeader round = RoundHeader.read(bytes, at);
                if (round == null
                        || Address.file(round.address()) != number
                        || Address.position(round.address()) != at) {
                    continue;
                }
                if (at > end && damages == 0) {
                    damaged(end, "a round", "other bytes");
                }
                if (round.isIntact(bytes, at)) {
                    print(file, round, bytes, at);
                    end = at + round.sizeBytes();
                } else {
                    damaged(at, "a complete round", "a wrong checksum");
                }
            }
        }
        return damages;
    }

    private void print(StoreFile file, RoundHeader round, ByteBuffer bytes, int at)
            throws IOException {
        List<JournalEntry> entries;
        try {
            entries = JournalEntry.of(round, bytes, at);
        } catch (IllegalArgumentException e) {
            damaged(at, "valid entries", String.valueOf(e.getMessage()));
            return;
        }
        sink.accept(
                DumpLine.of(
                        "round",
                        "position",
                        at,
                        "sizeBytes",
                        round.sizeBytes(),
                        "entries",
                        entries.size()));
        for (JournalEntry entry : entries) {
            sink.accept(
                    CheckpointDump.partition(
                            "journalEntry",
                            entry.name(),
                            "segmentBaseOffset",
                            entry.segmentBase(),
                            "segmentPosition",
                            entry.position()));
            damages +=
                    new SegmentDump(path, file, records, Contents.UNKNOWN, sink)
                            .run(
                                    new BatchBoundary(entry.baseOffset(), entry.journalPosition()),
                                    entry.journalPosition() + entry.batches().limit());
        }
    }

    private void damaged(int position, String expected, String found) {
        damages++;
        sink.accept(FileDump.damage(new Damage(path.toString(), position, -1, expected, found)));
    }
}
