package io.mlog.storage.segment;

import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A segment that left its log while a shorter retention can still be undone. All fields are in a
 * file name, {@code BASE-START-END-EPOCH-NEWEST}, so one rename records them.
 *
 * @param startOffset the records below it were deleted for good before the retention changed
 * @param lastEpoch not below the leader epoch of any of its batches
 * @param newestMs the time from which its age counts
 */
public record KeptSegment(
        long baseOffset, long startOffset, long endOffset, int lastEpoch, long newestMs) {
    /** The ending in the log's directory. For the log, it is a dropped segment like any other. */
    public static final String IN_LOG_DIRECTORY = SegmentFiles.LOG + SegmentFiles.DROPPED;

    private static final Pattern NAME =
            Pattern.compile("0(\\d{19})-(\\d{1,18})-(\\d{1,18})-(\\d{1,9})-(\\d{1,18})");
    private static final int WINDOW_BYTES = 64 << 10;

    /** Describes a segment file from its batch headers, up to the first torn one. Blocks. */
    public static KeptSegment read(FileStore store, SegmentFiles files) throws IOException {
        long base = files.baseOffset();
        try (StoreFile file = store.open(files.log(), FileStore.Open.READ)) {
            BatchWalk walk =
                    new BatchWalk(
                            file,
                            files.log(),
                            new BatchBoundary(base, 0),
                            (int) file.size(),
                            ByteBuffer.allocate(WINDOW_BYTES));
            int epoch = 0;
            try {
                while (walk.next()) {
                    epoch = walk.leaderEpoch();
                }
            } catch (CorruptBatchException _) {
                // A segment can be dropped before it was ever fsynced.
            }
            return new KeptSegment(
                    base, base, walk.nextOffset(), epoch, store.lastModifiedMs(files.log()));
        }
    }

    /** Parses the name of a file from {@link #file}; empty for any other file. */
    public static Optional<KeptSegment> of(Path file, String ending) {
        String name = String.valueOf(file.getFileName());
        if (!name.endsWith(ending)) {
            return Optional.empty();
        }
        Matcher parts = NAME.matcher(name.substring(0, name.length() - ending.length()));
        return parts.matches()
                ? Optional.of(
                        new KeptSegment(
                                Long.parseUnsignedLong(parts.group(1)),
                                Long.parseLong(parts.group(2)),
                                Long.parseLong(parts.group(3)),
                                Integer.parseInt(parts.group(4)),
                                Long.parseLong(parts.group(5))))
                : Optional.empty();
    }

    public Path file(Path directory, String ending) {
        return directory.resolve(
                String.join(
                                "-",
                                SegmentFiles.digits(baseOffset),
                                Long.toString(startOffset),
                                Long.toString(endOffset),
                                Integer.toString(Math.max(0, lastEpoch)),
                                Long.toString(Math.max(0, newestMs)))
                        + ending);
    }

    /** Whether this segment has every offset of the other one. */
    public boolean covers(KeptSegment other) {
        return baseOffset <= other.baseOffset && other.endOffset <= endOffset;
    }
}
