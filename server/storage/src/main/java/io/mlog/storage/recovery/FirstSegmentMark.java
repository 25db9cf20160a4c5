package io.mlog.storage.recovery;

import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.segment.LogContext;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An empty file whose name has the base offset of a log's first segment. The recovery point can be
 * older than the last deletion by retention, so after a crash only this file shows that something
 * else has deleted the first segments. The broker renames it durably before it unlinks a segment.
 *
 * <p>Releases up to 0.3.0 do not rename it. Its ending makes them delete it when they open the log.
 * Any thread; blocks.
 */
public final class FirstSegmentMark {
    static final long NONE = -1;

    private static final Logger LOGGER = LoggerFactory.getLogger(FirstSegmentMark.class);
    private static final String PREFIX = "first-segment-";

    private final LogContext context;
    private long offset;

    FirstSegmentMark(LogContext context, long offset) {
        this.context = context;
        this.offset = offset;
    }

    /** The offset in the name of a mark; empty for any other file. */
    static OptionalLong offsetOf(Path file) {
        return SegmentFiles.number(file, PREFIX, CheckedFile.TEMPORARY);
    }

    /**
     * The offset of a directory's mark. Empty if there is none, or if it is outdated because the
     * broker has dropped a segment between the mark and the first of {@code segments}.
     */
    public static OptionalLong offsetIn(List<Path> files, List<SegmentFiles> segments) {
        long marked = NONE;
        for (Path file : files) {
            marked = Math.max(marked, offsetOf(file).orElse(NONE));
        }
        if (marked == NONE) {
            return OptionalLong.empty();
        }
        String from = SegmentFiles.digits(marked);
        String to =
                SegmentFiles.digits(
                        segments.isEmpty() ? Long.MAX_VALUE : segments.getFirst().baseOffset());
        boolean outdated =
                files.stream()
                        .map(file -> String.valueOf(file.getFileName()))
                        .anyMatch(name ->
                                name.endsWith(SegmentFiles.DROPPED)
                                        && name.compareTo(from) >= 0
                                        && name.compareTo(to) < 0);
        return outdated ? OptionalLong.empty() : OptionalLong.of(marked);
    }

    /** Creates the file if there is none. The caller syncs the directory, or can do without it. */
    public synchronized void create(LongSupplier firstBase) {
        if (offset != NONE) {
            return;
        }
        long base = firstBase.getAsLong();
        try {
            context.store().open(path(base), FileStore.Open.CREATE).close();
            offset = base;
        } catch (IOException e) {
            LOGGER.debug("cannot create {} yet", path(base), e);
        }
    }

    /** Renames the file durably, if there is one. If that fails, it deletes the file. */
    public synchronized void move(LongSupplier firstBase) {
        long base = firstBase.getAsLong();
        if (offset == NONE || offset == base) {
            return;
        }
        try {
            try {
                context.store().rename(path(offset), path(base));
                offset = base;
            } catch (IOException _) {
                // A rename can need space, and retention has to work on a full disk.
                context.store().delete(path(offset));
                offset = NONE;
            }
            context.store().syncDirectory(context.directory());
        } catch (IOException e) {
            LOGGER.debug("cannot update {}", path(base), e);
        }
    }

    synchronized long offset() {
        return offset;
    }

    private Path path(long base) {
        return context.directory()
                .resolve(PREFIX + SegmentFiles.digits(base) + CheckedFile.TEMPORARY);
    }
}
