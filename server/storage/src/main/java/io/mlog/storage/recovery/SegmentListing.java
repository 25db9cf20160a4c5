package io.mlog.storage.recovery;

import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.segment.KeptSegment;
import io.mlog.storage.segment.LogContext;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Lists a partition directory's segments in offset order, after deleting leftovers of earlier
 * processes (dropped segments, half-written replacements and indexes without a log), and after
 * finishing a compaction's begun replacement of segments.
 */
final class SegmentListing {
    private final LogContext context;
    private List<Path> files = List.of();
    private long marked = FirstSegmentMark.NONE;

    SegmentListing(LogContext context) {
        this.context = context;
    }

    /** All files that {@link #read} found, in the order of their names. */
    List<Path> files() {
        return files;
    }

    /** Whether {@link #read} found a file whose name ends so: to miss one costs an exception. */
    boolean has(String ending) {
        for (Path file : files) {
            if (file.toString().endsWith(ending)) {
                return true;
            }
        }
        return false;
    }

    /**
     * The first segment from {@code offset} on that the broker has not deleted: the one in the
     * {@link FirstSegmentMark}, or one of which only the time index was found. The broker renames a
     * segment before it deletes the indexes.
     */
    OptionalLong firstKept(long offset) {
        if (marked != FirstSegmentMark.NONE) {
            return OptionalLong.of(Math.max(offset, marked));
        }
        Set<String> present = new HashSet<>();
        for (Path file : files) {
            String name = String.valueOf(file.getFileName());
            if (name.contains(SegmentFiles.LOG)) {
                present.add(name.split("[.-]", 2)[0]);
            }
        }
        return files.stream()
                .flatMapToLong(
                        file -> SegmentFiles.number(file, "", SegmentFiles.TIME_INDEX).stream())
                .filter(base -> base >= offset && !present.contains(SegmentFiles.digits(base)))
                .min();
    }

    List<SegmentFiles> read() throws IOException {
        files = context.store().list(context.directory());
        if (has(SegmentFiles.SWAP) || has(SegmentFiles.CLEANED)) {
            new UnfinishedSwaps(context).finishAll();
            files = context.store().list(context.directory());
        }
        List<SegmentFiles> found = new ArrayList<>();
        Set<String> stems = new HashSet<>();
        for (Path file : files) {
            OptionalLong base = SegmentFiles.number(file, "", SegmentFiles.LOG);
            if (base.isPresent()) {
                stems.add(stem(file.toString()));
                found.add(context.files(base.getAsLong()));
            }
        }
        marked = FirstSegmentMark.offsetIn(files, found).orElse(FirstSegmentMark.NONE);
        for (Path file : files) {
            // An outdated mark must not outlive the dropped segment that shows it to be outdated.
            if (FirstSegmentMark.offsetOf(file).orElse(marked) != marked) {
                context.store().delete(file);
                context.store().syncDirectory(context.directory());
            }
        }
        for (Path file : files) {
            if (isLeftOver(file, stems) && FirstSegmentMark.offsetOf(file).isEmpty()) {
                context.store().delete(file);
            }
        }
        return found;
    }

    FirstSegmentMark mark() {
        return new FirstSegmentMark(context, marked);
    }

    /** Must precede the removal of the segments before this offset. */
    void advanceMark(long offset) {
        if (marked != FirstSegmentMark.NONE && marked < offset) {
            FirstSegmentMark mark = mark();
            mark.move(() -> offset);
            marked = mark.offset();
        }
    }

    private boolean isLeftOver(Path file, Set<String> stems) {
        String name = file.toString();
        if (name.endsWith(CheckedFile.TEMPORARY) || name.endsWith(SegmentFiles.DROPPED)) {
            return KeptSegment.of(file, KeptSegment.IN_LOG_DIRECTORY).isEmpty()
                    || !context.keepsSegments().getAsBoolean();
        }
        return isWithoutLog(file, SegmentFiles.INDEX, stems)
                || isWithoutLog(file, SegmentFiles.TIME_INDEX, stems)
                || isWithoutLog(file, SegmentFiles.TRANSACTION_INDEX, stems);
    }

    private static boolean isWithoutLog(Path file, String ending, Set<String> stems) {
        String name = file.toString();
        return name.endsWith(ending)
                && !stems.contains(stem(name))
                && SegmentFiles.number(file, "", ending).isPresent();
    }

    private static String stem(String name) {
        return name.substring(0, name.lastIndexOf('.'));
    }
}
