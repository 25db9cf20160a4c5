package io.mlog.storage.compaction;

/**
 * Counts the bytes that a compaction reads and writes, and asks its {@link CompactionPace} whether
 * it may go on.
 */
final class CompactionMeter {
    private final CompactionPace pace;
    private long readBytes;
    private long writtenBytes;

    CompactionMeter(CompactionPace pace) {
        this.pace = pace;
    }

    void read(long bytes) throws CompactionStoppedException {
        readBytes += bytes;
        pass(bytes);
    }

    void written(long bytes) throws CompactionStoppedException {
        writtenBytes += bytes;
        pass(bytes);
    }

    private void pass(long bytes) throws CompactionStoppedException {
        if (!pace.passed(bytes)) {
            throw new CompactionStoppedException("the compaction was cancelled");
        }
    }

    long readBytes() {
        return readBytes;
    }

    long writtenBytes() {
        return writtenBytes;
    }
}
