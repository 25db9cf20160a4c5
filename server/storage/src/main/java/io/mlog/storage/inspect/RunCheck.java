package io.mlog.storage.inspect;

import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.runs.Run;
import io.mlog.storage.runs.RunCursor;
import io.mlog.storage.runs.RunHeader;
import io.mlog.storage.runs.RunRange;
import io.mlog.storage.runs.UnreadableRunException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks the checksums of a run, and the order and range of its entries. Blocks. */
final class RunCheck {
    private RunCheck() {}

    /**
     * The first corruption in the run.
     *
     * @param lines receives the header and the entries; null if nothing is printed
     */
    static Optional<Damage> of(FileStore store, Path path, @Nullable Consumer<DumpLine> lines) {
        try (Run run = Run.open(store, path)) {
            if (lines != null) {
                lines.accept(FileDump.file(path, "key index run", run.sizeBytes()));
                lines.accept(line(run.header()));
            }
            checkEntries(run, lines);
            return Optional.empty();
        } catch (UnreadableRunException e) {
            return Optional.of(CheckReport.asDamage(path, e.failure()));
        } catch (IOException e) {
            return Optional.of(CheckReport.asDamage(path, e));
        }
    }

    private static void checkEntries(Run run, @Nullable Consumer<DumpLine> lines)
            throws IOException {
        RunRange range = run.header().range();
        long sortKey = Long.MIN_VALUE;
        long offset = -1;
        for (RunCursor cursor = new RunCursor(run, Long.MIN_VALUE); cursor.next(); ) {
            boolean sorted =
                    cursor.sortKey() > sortKey
                            || (cursor.sortKey() == sortKey && cursor.offset() >= offset);
            sortKey = cursor.sortKey();
            offset = cursor.offset();
            if (!sorted || offset < range.startOffset() || offset >= range.endOffset()) {
                throw CheckedFile.damaged(
                        run.path(),
                        0,
                        "sorted entries of the offsets %d to %d"
                                .formatted(range.startOffset(), range.endOffset() - 1),
                        "sort key %016x with offset %d".formatted(sortKey, offset));
            }
            if (lines != null) {
                lines.accept(
                        DumpLine.of(
                                "runEntry",
                                "sortKey",
                                "%016x".formatted(sortKey),
                                "offset",
                                offset));
            }
        }
    }

    private static DumpLine line(RunHeader header) {
        return DumpLine.of(
                "run",
                "startOffset",
                header.range().startOffset(),
                "endOffset",
                header.range().endOffset(),
                "lastEpoch",
                header.range().lastEpoch(),
                "decided",
                header.range().decided(),
                "entries",
                header.entries());
    }
}
