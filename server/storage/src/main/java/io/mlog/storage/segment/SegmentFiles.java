package io.mlog.storage.segment;

import io.mlog.storage.file.FileStore;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Names of a segment's files: its base offset in 20 digits, and an ending for the content.
 *
 * @param directory of the partition
 * @param baseOffset of the segment
 * @param stage ending of a segment that is not part of the log yet: {@link #CLEANED}, {@link
 *     #SWAP}; else empty
 * @param log follows from the others; kept, since every walk and every start asks for it often
 */
public record SegmentFiles(Path directory, long baseOffset, String stage, Path log) {
    public static final String LOG = ".log";
    public static final String INDEX = ".idx";
    public static final String TIME_INDEX = ".timeidx";
    public static final String TRANSACTION_INDEX = ".txnidx";
    public static final String DROPPED = ".deleted";

    /** Being written by a compaction. */
    public static final String CLEANED = ".cleaned";

    /** Written and durable, about to replace the segments it was made from. */
    public static final String SWAP = ".swap";

    private static final int DIGITS = 20;

    public SegmentFiles(Path directory, long baseOffset) {
        this(directory, baseOffset, "");
    }

    private SegmentFiles(Path directory, long baseOffset, String stage) {
        this(directory, baseOffset, stage, directory.resolve(digits(baseOffset) + LOG + stage));
    }

    public Path index() {
        return path(INDEX);
    }

    public Path timeIndex() {
        return path(TIME_INDEX);
    }

    public Path transactionIndex() {
        return path(TRANSACTION_INDEX);
    }

    private Path path(String ending) {
        return directory.resolve(digits(baseOffset) + ending + stage);
    }

    /** The same segment's files at another stage. */
    public SegmentFiles at(String otherStage) {
        return new SegmentFiles(directory, baseOffset, otherStage);
    }

    /**
     * Renames the log file so that the next start ignores it, and deletes the indexes, so that a
     * new segment may have this base offset.
     *
     * @return the new name; an earlier segment of this base offset that is still read keeps its own
     */
    public Path renameAway(FileStore store) throws IOException {
        Path dropped = log.resolveSibling(log.getFileName() + DROPPED);
        for (int n = 1; store.exists(dropped); n++) {
            dropped = directory.resolve(digits(baseOffset) + "-" + n + LOG + DROPPED);
        }
        moveOutOfLog(store, dropped);
        return dropped;
    }

    /** Renames the log file to {@code target}, and deletes the indexes. */
    public void moveOutOfLog(FileStore store, Path target) throws IOException {
        try {
            store.rename(log, target);
        } catch (NoSuchFileException _) {
            // The file was deleted from outside, or was moved already.
        }
        store.delete(index());
        store.delete(timeIndex());
        store.delete(transactionIndex());
    }

    /** An unused name for truncated records from this offset on, which are kept for an operator. */
    public Path unusedCutFile(FileStore store) {
        for (int n = 1; ; n++) {
            Path path = directory.resolve(digits(baseOffset) + "-cut-" + n + LOG);
            if (!store.exists(path)) {
                return path;
            }
        }
    }

    /** Whether the file has a name from {@link #unusedCutFile}. */
    public static boolean isCutFile(Path file) {
        return String.valueOf(file.getFileName()).matches("\\d{20}-cut-\\d+\\.log");
    }

    /** The offset in the name of a file for which {@link #isCutFile} is true. */
    public static long cutOffset(Path file) {
        return new BigInteger(String.valueOf(file.getFileName()).substring(0, DIGITS)).longValue();
    }

    /** The segments of a stage in a directory, in offset order. */
    public static List<SegmentFiles> list(FileStore store, Path directory, String stage)
            throws IOException {
        List<SegmentFiles> found = new ArrayList<>();
        for (Path file : store.list(directory)) {
            number(file, "", LOG + stage)
                    .ifPresent(base -> found.add(new SegmentFiles(directory, base, stage)));
        }
        return found;
    }

    public static String digits(long offset) {
        String digits = Long.toString(offset); // Starts with thousands of logs feel a formatter.
        return "0".repeat(DIGITS - digits.length()) + digits;
    }

    /** The number in the name of a file of 20 digits and this ending, empty for any other file. */
    public static OptionalLong number(Path file, String prefix, String ending) {
        if (!file.toString().endsWith(ending)) {
            return OptionalLong.empty();
        }
        String name = String.valueOf(file.getFileName());
        boolean shaped =
                name.length() == prefix.length() + DIGITS + ending.length()
                        && name.startsWith(prefix);
        if (!shaped) {
            return OptionalLong.empty();
        }
        try {
            long number = Long.parseLong(name.substring(prefix.length(), prefix.length() + DIGITS));
            return number < 0 ? OptionalLong.empty() : OptionalLong.of(number);
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }
}
