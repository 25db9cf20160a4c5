package io.mlog.storage.runs;

import io.mlog.model.TopicIdPartition;
import io.mlog.storage.compaction.CleanerOffset;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.NoDescriptorException;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.segment.LogContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.LongToIntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The runs in the directory of one log. They are a cache: any of them may be deleted, which leaves
 * a hole in the {@link RunView}. A run may have entries of records that are gone, but it never
 * lacks an entry of a committed record in its range.
 *
 * <p>Any thread may take the {@link #view}. The other methods block. The monitor guards changes,
 * and is not held while a run is written. One thread may {@link #add} while another one merges.
 */
public final class RunSet {
    private static final Logger LOG = LoggerFactory.getLogger(RunSet.class);

    private final LogContext context;
    private final long recoveredEndOffset;

    /** Null until {@link #open}, and after {@link #close}. */
    private volatile @Nullable RunView view;

    private volatile boolean mayHaveFiles;
    private long generation;
    private int replacements;
    private boolean closed;

    /** A change of the log's records. */
    public interface Replacement {
        void run() throws IOException;
    }

    private interface Content {
        void writeTo(RunWriter writer) throws IOException;
    }

    /**
     * Reads nothing yet.
     *
     * @param recoveredEndOffset a crash may have lost the records at and after it
     * @param mayHaveFiles whether the recovery has found a run
     */
    public RunSet(LogContext context, long recoveredEndOffset, boolean mayHaveFiles) {
        this.context = context;
        this.recoveredEndOffset = recoveredEndOffset;
        this.mayHaveFiles = mayHaveFiles;
    }

    public @Nullable RunView view() {
        return view;
    }

    /** Whether the directory may have runs. Does not block. */
    public boolean mayHaveFiles() {
        return mayHaveFiles;
    }

    /**
     * Opens the runs with this definition, unless they are open, and deletes all other runs.
     *
     * @param epochAt the log's leader epoch at an offset; -1 if it is not known
     */
    public synchronized RunView open(
            long definition, LongSupplier newSeed, LongToIntFunction epochAt) throws IOException {
        RunView present = view;
        if (present != null && present.scheme().definition() == definition) {
            return present;
        }
        if (closed) {
            throw new IOException("the log of " + context.topicPartition() + " is closed");
        }
        if (present != null) {
            deleteAll();
        }
        List<Run> found = new ArrayList<>();
        try {
            for (Path file : files()) {
                Run run = openOrDelete(file, definition, epochAt);
                if (run != null) {
                    found.add(run);
                }
            }
            RunScheme scheme =
                    found.isEmpty()
                            ? new RunScheme(definition, newSeed.getAsLong())
                            : found.getFirst().header().scheme();
            RunView opened = new RunView(scheme, generation, List.of());
            // A crash can leave the inputs of a merge beside its result, which sorts before them.
            found.sort(
                    Comparator.comparingLong((Run run) -> run.header().range().startOffset())
                            .thenComparingLong(run -> -run.header().range().endOffset()));
            for (Run run : found) {
                opened = run.header().scheme().equals(scheme) ? opened.extendedBy(run) : opened;
            }
            for (Run run : found) {
                if (!opened.uses(run)) {
                    delete(run);
                }
            }
            view = opened;
            return opened;
        } catch (IOException | RuntimeException e) {
            found.forEach(RunSet::closeQuietly);
            throw e;
        }
    }

    private @Nullable Run openOrDelete(Path file, long definition, LongToIntFunction epochAt)
            throws IOException {
        Run run;
        try {
            run = Run.open(context.store(), file);
        } catch (NoDescriptorException e) {
            throw e;
        } catch (IOException e) {
            LOG.warn("deleting {}, which is rebuilt from the log: {}", file, e.getMessage());
            context.store().delete(file);
            return null;
        }
        RunHeader header = run.header();
        RunRange range = header.range();
        int epoch = epochAt.applyAsInt(range.endOffset() - 1);
        if (header.partition().equals(partition())
                && header.scheme().definition() == definition
                && file.endsWith(Run.fileName(range))
                && range.endOffset() <= recoveredEndOffset
                && (epoch < 0 || range.lastEpoch() < 0 || epoch == range.lastEpoch())) {
            return run;
        }
        delete(run);
        return null;
    }

    /**
     * Sorts the entries and stores them as a run. Does nothing if records were replaced meanwhile.
     *
     * @param before was taken before the records were read
     */
    public void add(RunView before, RunRange range, Entries entries) throws IOException {
        entries.sort();
        write(
                before.scheme(),
                range,
                entries.size(),
                writer -> writer.addAll(entries),
                "new",
                () -> isUnchanged(before, range));
    }

    /** A run that a merge has added meanwhile would lose its part before the range. */
    private boolean isUnchanged(RunView before, RunRange range) {
        RunView now = view;
        return now != null
                && generation == before.generation()
                && replacements == 0
                && now.slices().stream()
                        .filter(slice -> slice.overlaps(range.startOffset(), range.endOffset()))
                        .allMatch(before.slices()::contains);
    }

    /**
     * Replaces the slices of a {@link MergePlan} by one run. Does nothing if one of them has left
     * the view meanwhile.
     *
     * @param fromOffset lower entries are dropped
     */
    public void merge(List<RunView.Slice> slices, long fromOffset, CleanerOffset cleaned)
            throws IOException {
        RunRange last = slices.getLast().range();
        RunView.Slice first = slices.getFirst();
        long start = Math.clamp(fromOffset, first.startOffset(), first.endOffset() - 1);
        write(
                first.run().header().scheme(),
                new RunRange(start, last.endOffset(), last.lastEpoch(), last.decided(), cleaned),
                slices.stream().mapToLong(slice -> slice.run().header().entries()).sum(),
                writer -> writer.merge(slices, start),
                "merged",
                () -> {
                    RunView now = view;
                    return now != null && now.slices().containsAll(slices);
                });
    }

    private void write(
            RunScheme scheme,
            RunRange range,
            long maxEntries,
            Content content,
            String purpose,
            BooleanSupplier isCurrent)
            throws IOException {
        FileStore store = context.store();
        Path temporary = context.directory().resolve(purpose + Run.ENDING + CheckedFile.TEMPORARY);
        if (!context.disk().fits(Run.sizeBytes(maxEntries))) {
            throw new NoSpaceException(
                    "the disk has no space for %d bytes".formatted(Run.sizeBytes(maxEntries)));
        }
        StoreFile created;
        synchronized (this) {
            if (view == null) {
                return;
            }
            store.delete(temporary);
            created = store.open(temporary, FileStore.Open.CREATE);
        }
        try {
            try (StoreFile file = created) {
                RunWriter writer = new RunWriter(file, range.endOffset());
                content.writeTo(writer);
                RunHeader header = new RunHeader(partition(), scheme, range, writer.finish());
                file.write(ByteBuffer.allocate(Run.BLOCK_BYTES).put(header.encode()).clear(), 0);
                file.force();
            }
            publish(temporary, scheme, range, isCurrent);
        } finally {
            store.delete(temporary);
        }
    }

    /** The directory is not fsynced, because a run that a power loss removes is only a hole. */
    private synchronized void publish(
            Path temporary, RunScheme scheme, RunRange range, BooleanSupplier isCurrent)
            throws IOException {
        RunView before = view;
        if (before == null || !before.scheme().equals(scheme) || !isCurrent.getAsBoolean()) {
            return;
        }
        Path path = context.directory().resolve(Run.fileName(range));
        mayHaveFiles = true;
        context.store().rename(temporary, path);
        Run run = Run.open(context.store(), path);
        change(before, before.with(run));
    }

    /** Deletes the runs that have only offsets below {@code offset}. */
    public synchronized void deleteBelow(long offset) throws IOException {
        RunView before = view;
        if (before != null) {
            change(before, without(before, slice -> slice.endOffset() <= offset));
        }
    }

    /**
     * Deletes a run that cannot be read, unless only file descriptors are lacking.
     *
     * @return false if the run had left the view, so that the read can be repeated at once
     */
    public synchronized boolean discard(UnreadableRunException unreadable) {
        RunView before = view;
        Run run = unreadable.run();
        if (before == null || !before.uses(run)) {
            return false;
        }
        if (unreadable.failure() instanceof NoDescriptorException) {
            return true;
        }
        LOG.warn("deleting a run, which is rebuilt from the log: {}", unreadable.getMessage());
        try {
            change(before, without(before, slice -> slice.run().equals(run)));
        } catch (IOException e) {
            LOG.warn("cannot delete {}: {}", run.path(), e.toString());
        }
        return true;
    }

    /** Deletes all runs, because the log needs none. */
    public synchronized void deleteAll() throws IOException {
        closeRuns();
        generation++;
        for (Path file : files()) {
            context.store().delete(file);
        }
        mayHaveFiles = false;
    }

    /**
     * Durably deletes the runs with offsets from {@code from} up to {@code end}, and then replaces
     * or removes the records at those offsets.
     */
    public void replacing(long from, long end, Replacement replacement) throws IOException {
        try {
            beginReplacement(from, end);
            replacement.run();
        } finally {
            synchronized (this) {
                replacements--;
                nextGeneration();
            }
        }
    }

    private synchronized void beginReplacement(long from, long end) throws IOException {
        replacements++;
        nextGeneration();
        RunView before = view;
        if (before != null) {
            change(before, without(before, slice -> slice.range().overlaps(from, end)));
        }
        if (mayHaveFiles && !closed) {
            // This also finds the runs that are not open, or whose deletion has failed.
            for (Path file : files()) {
                if (Run.mayOverlap(file, from, end)) {
                    context.store().delete(file);
                }
            }
            context.store().syncDirectory(context.directory());
        }
    }

    private void nextGeneration() {
        generation++;
        RunView before = view;
        if (before != null) {
            view = new RunView(before.scheme(), generation, before.slices());
        }
    }

    /** Closes the runs for good. Afterwards the directory may be renamed or deleted. */
    public synchronized void close() {
        closed = true;
        closeRuns();
    }

    private void closeRuns() {
        RunView before = view;
        view = null;
        if (before != null) {
            before.slices().forEach(slice -> closeQuietly(slice.run()));
        }
    }

    private static RunView without(RunView view, Predicate<RunView.Slice> unwanted) {
        return new RunView(
                view.scheme(),
                view.generation(),
                view.slices().stream().filter(unwanted.negate()).toList());
    }

    /** A reader of a run that is closed here fails, and repeats its search with the new view. */
    private void change(RunView before, RunView after) throws IOException {
        view = after;
        List<Run> unused =
                before.slices().stream()
                        .map(RunView.Slice::run)
                        .filter(run -> !after.uses(run))
                        .toList();
        unused.forEach(RunSet::closeQuietly);
        for (Run run : unused) {
            if (after.slices().stream().noneMatch(kept -> kept.run().path().equals(run.path()))) {
                context.store().delete(run.path());
            }
        }
    }

    private void delete(Run run) throws IOException {
        closeQuietly(run);
        context.store().delete(run.path());
    }

    private static void closeQuietly(Run run) {
        try {
            run.close();
        } catch (IOException e) {
            LOG.debug("cannot close {}: {}", run.path(), e.toString());
        }
    }

    private List<Path> files() throws IOException {
        return mayHaveFiles && !closed
                ? context.store().list(context.directory()).stream().filter(Run::isRun).toList()
                : List.of();
    }

    private TopicIdPartition partition() {
        return new TopicIdPartition(context.topicId(), context.topicPartition().partition());
    }
}
