package io.mlog.cluster.raft.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/**
 * The undamaged parts of a file of Ratis's log.
 *
 * @param header whether the file has the right header, or ended before anything was written
 * @param runs in the order of the file; the first begins at the file's first entry, and may be
 *     empty
 * @param sizeBytes of the file
 * @param damagedEnd whether something other than zeros follows the last whole entry
 */
record StoredSegment(
        RaftFile.Log file, boolean header, List<Run> runs, int sizeBytes, boolean damagedEnd) {
    /**
     * Adjacent undamaged entries; none when {@code last} is below {@code first}.
     *
     * @param begin position of the first entry
     * @param end position after the last entry
     * @param lastTerm of the last entry; 0 without entries
     */
    record Run(long first, long last, int begin, int end, long lastTerm) {
        boolean isEmpty() {
            return last < first;
        }
    }

    static StoredSegment read(RaftFile.Log file) throws IOException {
        long size = Files.size(file.path());
        if (size > LogEntries.MOST_FILE_BYTES) {
            throw new IOException(
                    "%s has %d bytes, above the limit of %d for a metadata log file"
                            .formatted(file.path(), size, LogEntries.MOST_FILE_BYTES));
        }
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file.path()));
        List<Run> runs = new ArrayList<>();
        runs.add(runFrom(bytes, LogEntries.HEADER_BYTES, file.firstIndex()));
        for (int later = LogEntries.wholeBehind(bytes, runs.getLast().end());
                later > 0;
                later = LogEntries.wholeBehind(bytes, runs.getLast().end())) {
            int first = LogEntries.sizeAt(bytes, later);
            runs.add(runFrom(bytes, later, LogEntries.read(bytes, later, first).getIndex()));
        }
        return new StoredSegment(
                file,
                LogEntries.hasHeader(bytes) || LogEntries.isZero(bytes, 0),
                List.copyOf(runs),
                bytes.limit(),
                !LogEntries.isZero(bytes, runs.getLast().end()));
    }

    private static Run runFrom(ByteBuffer bytes, int begin, long first) throws IOException {
        int lastBegin = begin;
        int end = begin;
        long next = first;
        for (int size = LogEntries.sizeAt(bytes, end);
                size > 0;
                size = LogEntries.sizeAt(bytes, end)) {
            lastBegin = end;
            end += size;
            next++;
        }
        long term = end == begin ? 0 : LogEntries.read(bytes, lastBegin, end - lastBegin).getTerm();
        return new Run(first, next - 1, begin, end, term);
    }

    /** Whether Ratis can use the file as it is. */
    boolean isSound() {
        return header
                && runs.size() == 1
                && (file.open() ? !damagedEnd : lastIndex() == file.lastIndex());
    }

    /** A text that says what is wrong with the file. */
    String finding() {
        int damage = header ? runs.getFirst().end() : 0;
        return runs.size() > 1 || damagedEnd || !header
                ? "is corrupt at byte " + damage
                : "ends with entry " + lastIndex();
    }

    /** The last undamaged entry; the one before the file when there is none. */
    long lastIndex() {
        return runs.getLast().last();
    }

    /**
     * The last entry that the file once had, as far as that is known: a closed file has it in its
     * name. A closed file that ends earlier, but with an undamaged entry, was being shortened.
     */
    long lastWritten() {
        return file.open() || !damagedEnd ? lastIndex() : Math.max(lastIndex(), file.lastIndex());
    }
}
