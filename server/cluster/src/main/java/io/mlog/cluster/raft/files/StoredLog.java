package io.mlog.cluster.raft.files;

import io.mlog.cluster.raft.files.StoredSegment.Run;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs this node's log before Ratis opens it. Ratis refuses any broken entry, and can neither
 * lead nor follow with a log that ends before the snapshot. Only entries after the newest snapshot
 * are needed.
 *
 * <table>
 * <caption>Findings and repairs</caption>
 * <tr><td>the open file ends in a torn entry</td><td>the entry is removed: a crash left it, and
 * this node never confirmed it as stored</td></tr>
 * <tr><td>the log ends before the snapshot, whatever the reason</td><td>its files are removed, and
 * a new log begins after the snapshot</td></tr>
 * <tr><td>damage in entries that the snapshot covers</td><td>the log begins after the
 * damage</td></tr>
 * <tr><td>damage in other entries, or missing entries</td><td>refused, with nothing
 * changed; {@link CheckedLog} decides whether the log may be truncated</td></tr>
 * </table>
 */
public final class StoredLog {
    private static final Logger LOG = LoggerFactory.getLogger(StoredLog.class);

    private final Path directory;
    private final StoredSnapshots snapshots;
    private final List<StoredSegment> segments;

    private StoredLog(Path directory, StoredSnapshots snapshots, List<StoredSegment> segments) {
        this.directory = directory;
        this.snapshots = snapshots;
        this.segments = segments;
    }

    /**
     * @param directory of the group's log; may be missing
     * @return the last entry of the repaired log or its snapshot
     * @throws IOException when needed data is damaged; the message names the file
     */
    public static TermIndex repair(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return DurableIndex.NO_ENTRY;
        }
        StoredLog log = read(directory);
        log.repair();
        return log.lastIntact();
    }

    static StoredLog read(Path directory) throws IOException {
        List<StoredSegment> segments = new ArrayList<>();
        for (RaftFile file : RaftFile.in(directory)) {
            if (file instanceof RaftFile.Log log) {
                segments.add(StoredSegment.read(log));
            }
        }
        return new StoredLog(
                directory, StoredSnapshots.in(directory.resolveSibling("sm")), segments);
    }

    /** The last entry of which any file has a trace. Its term may be too low. */
    TermIndex lastWritten() {
        long term = lastIntact().getTerm();
        long index = lastIntact().getIndex();
        for (RaftFile.Snapshot snapshot : snapshots.damaged()) {
            term = Math.max(term, snapshot.term());
            index = Math.max(index, snapshot.index());
        }
        return TermIndex.valueOf(
                term,
                segments.isEmpty() ? index : Math.max(index, segments.getLast().lastWritten()));
    }

    /**
     * Whether the only gap is in the open file, after the durable entry. A power loss can keep a
     * later page of an unfinished write, and lose an earlier one. The durable entry of an earlier
     * term proves nothing: an older release may have run since.
     */
    boolean isTornAfter(TermIndex durable) {
        List<Part> intact = beforeFirstGap();
        TermIndex last = intact.isEmpty() ? snapshotEnd() : intact.getLast().end();
        return !segments.isEmpty()
                && segments.getLast().file().open()
                && segments.getLast().file().firstIndex() <= last.getIndex() + 1
                && snapshots.damaged().isEmpty()
                && last.getTerm() == durable.getTerm()
                && last.getIndex() >= durable.getIndex();
    }

    /**
     * Removes all entries from the first one that is needed but corrupt or missing, and the corrupt
     * snapshots. {@link #repair} accepts the rest.
     */
    void dropFromFirstGap() throws IOException {
        List<Part> intact = beforeFirstGap();
        int kept = intact.isEmpty() ? 0 : intact.getLast().segment() + 1;
        remove(segments.subList(kept, segments.size()));
        if (kept > 0) {
            cut(segments.get(kept - 1).file().path(), intact.getLast().run().end());
        }
        for (RaftFile.Snapshot snapshot : snapshots.damaged()) {
            Files.delete(snapshot.path());
        }
    }

    /** A run, and the number of its file in {@link #segments}. */
    private record Part(int segment, Run run) {
        TermIndex end() {
            return TermIndex.valueOf(run.lastTerm(), run.last());
        }
    }

    /** The runs that continue the snapshot without a gap, at most one of each file. */
    private List<Part> beforeFirstGap() {
        List<Part> parts = new ArrayList<>();
        long next = snapshots.lastIndex() + 1;
        for (int segment = 0; segment < segments.size(); segment++) {
            List<Run> runs = segments.get(segment).runs();
            for (Run run : parts.isEmpty() ? runs : runs.subList(0, 1)) {
                if (run.first() <= next && next <= run.last()) {
                    parts.add(new Part(segment, run));
                    next = run.last() + 1;
                    break;
                }
            }
        }
        return parts;
    }

    private TermIndex lastIntact() {
        TermIndex last = snapshotEnd();
        for (StoredSegment segment : segments) {
            for (Run run : segment.runs()) {
                if (!run.isEmpty() && run.last() > last.getIndex()) {
                    last = TermIndex.valueOf(run.lastTerm(), run.last());
                }
            }
        }
        return last;
    }

    private TermIndex snapshotEnd() {
        return snapshots.whole().isEmpty()
                ? DurableIndex.NO_ENTRY
                : TermIndex.valueOf(snapshots.whole().getFirst().term(), snapshots.lastIndex());
    }

    private void repair() throws IOException {
        long covered = snapshots.lastIndex();
        long end = segments.isEmpty() ? covered : segments.getLast().lastIndex();
        refuseALostEnd(Math.max(covered, end));
        int first = firstKept();
        if (end >= covered && !segments.isEmpty()) {
            refuseAGap(first, covered + 1);
        }
        snapshots.repair();
        if (end < covered) {
            beginAnew(covered);
        } else {
            keepFrom(first);
        }
    }

    /**
     * Index of the first file to keep: from its last run on, every entry up to the end is
     * undamaged.
     */
    private int firstKept() {
        int first = Math.max(0, segments.size() - 1);
        while (first > 0 && follows(segments.get(first - 1), segments.get(first))) {
            first--;
        }
        return first;
    }

    private static boolean follows(StoredSegment before, StoredSegment segment) {
        return segment.runs().size() == 1
                && segment.runs().getFirst().first() == before.lastIndex() + 1;
    }

    private void refuseALostEnd(long last) throws IOException {
        for (RaftFile.Snapshot snapshot : snapshots.damaged()) {
            if (snapshot.index() > last) {
                throw refusal(snapshot.path(), "is corrupt, and the log ends before this snapshot");
            }
        }
        if (!segments.isEmpty() && segments.getLast().lastWritten() > last) {
            throw damaged(segments.getLast(), segments.getLast().runs().getLast());
        }
    }

    private void refuseAGap(int first, long needed) throws IOException {
        StoredSegment segment = segments.get(first);
        long begin = segment.runs().getLast().first();
        if (begin <= needed) {
            return;
        }
        if (segment.runs().size() > 1) {
            throw damaged(segment, segment.runs().get(segment.runs().size() - 2));
        }
        if (first > 0 && segments.get(first - 1).damagedEnd()) {
            StoredSegment before = segments.get(first - 1);
            throw damaged(before, before.runs().getLast());
        }
        if (!snapshots.damaged().isEmpty()) {
            throw refusal(
                    snapshots.damaged().getFirst().path(),
                    "is corrupt, and the log only begins at entry %d".formatted(begin));
        }
        throw refusal(directory, "is missing log entries %d to %d".formatted(needed, begin - 1));
    }

    private DamagedMetadataException damaged(StoredSegment segment, Run before) {
        return refusal(
                segment.file().path(),
                "is corrupt at byte %d, in entry %d, which no snapshot covers"
                        .formatted(before.end(), before.last() + 1));
    }

    private DamagedMetadataException refusal(Path file, String finding) {
        return new DamagedMetadataException(
                file,
                finding,
                "shut down another broker of the cluster cleanly, copy its directory %s over the one on this broker, and start both; if there is no other broker, restore the file from a backup"
                        .formatted(directory.resolveSibling("sm")));
    }

    private void beginAnew(long covered) throws IOException {
        StoredSegment last = segments.getLast();
        LOG.warn(
                "{} {}, and the snapshot {} covers entries up to {}: starting a new metadata log after the snapshot",
                last.file().path(),
                last.finding(),
                snapshots.whole().getFirst().path().getFileName(),
                covered);
        remove(segments);
    }

    private void keepFrom(int first) throws IOException {
        for (StoredSegment segment : segments.subList(first, segments.size())) {
            if (!segment.isSound()) {
                mend(segment, segment.runs().getLast());
            }
        }
        if (first > 0) {
            LOG.warn(
                    "{} {}: the metadata log now begins at entry {}, because the snapshot covers the earlier entries",
                    segments.get(first - 1).file().path(),
                    segments.get(first - 1).finding(),
                    segments.get(first).runs().getLast().first());
            remove(segments.subList(0, first));
        }
    }

    private void mend(StoredSegment segment, Run kept) throws IOException {
        Path path = segment.file().path();
        boolean onlyTorn = segment.header() && segment.runs().size() == 1 && segment.file().open();
        if (onlyTorn) {
            LOG.warn(
                    "{} ended with a partially written entry: truncated from {} to {} bytes",
                    path,
                    segment.sizeBytes(),
                    kept.end());
            cut(path, kept.end());
            return;
        }
        if (kept.isEmpty()) {
            LOG.warn("{} {} and has no complete entry: deleting it", path, segment.finding());
            remove(List.of(segment));
            return;
        }
        LOG.warn(
                "{} {}: keeping its intact entries {} to {}; the snapshot covers the earlier entries",
                path,
                segment.finding(),
                kept.first(),
                kept.last());
        if (!rewrite(segment, kept).equals(path)) {
            remove(List.of(segment));
        }
    }

    private static void cut(Path file, int end) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(end);
            channel.force(true);
        }
    }

    /** Writes a file with only these entries; durable when this returns. */
    private Path rewrite(StoredSegment segment, Run kept) throws IOException {
        Path file =
                directory.resolve(
                        segment.file().open()
                                ? "log_inprogress_" + kept.first()
                                : "log_" + kept.first() + "-" + kept.last());
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment.file().path()));
        DurableFile.replace(
                file,
                LogEntries.HEADER.duplicate(),
                bytes.slice(kept.begin(), kept.end() - kept.begin()));
        return file;
    }

    private void remove(List<StoredSegment> old) throws IOException {
        for (StoredSegment segment : old) {
            Files.deleteIfExists(segment.file().path());
        }
        DurableFile.forceNames(directory);
    }
}
