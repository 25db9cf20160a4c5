package io.mlog.storage.log;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.CopiedRun;
import io.mlog.records.RecordsSlice;
import io.mlog.records.Room;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.IntactBatches;
import io.mlog.storage.segment.IntactBatches.Run;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Replaces the corrupt segments of a log, and reads its intact batches for the repair of other
 * replicas (decision 51). Appends and reads continue meanwhile.
 *
 * <p>One thread at a time calls {@link #attempt}, and any thread may read. All methods block, and
 * are called without the partition's lock.
 */
public final class LogRepair {
    /** After this many attempts, the segments are read again although nothing new was reported. */
    private static final int ATTEMPTS_PER_SURVEY = 30;

    /** What happens to offsets of which no source has a copy. */
    public enum Loss {
        REPORT,
        /** They are given up, unless a source is unreachable. */
        ACCEPT,
        FORCE
    }

    /**
     * What an attempt needs from the replica.
     *
     * @param compacted whether the topic is compacted
     * @param noneBelow no batch below this offset is transactional
     * @param roll closes the active segment under the partition's lock; false if it cannot now
     */
    public record Replica(boolean compacted, long noneBelow, BooleanSupplier roll) {}

    private final LogState log;
    private final LogReader reader;
    private final LogFlush flush;
    private final LogCompactor compactor;
    private final SetAsideBatches setAside;
    private final AtomicLong replacements = new AtomicLong();

    /**
     * The segments that were read since the last attempt began. A lost update costs another read.
     */
    private volatile List<SurveyedSegment> surveys = List.of();

    /** The files of the segments that were replaced, until {@link #takeRewritten}. */
    private final List<String> rewritten = new ArrayList<>();

    private long surveyedReports = -1;
    private int attempts;
    private BooleanSupplier roll = () -> false;

    LogRepair(LogState log, LogReader reader, LogFlush flush, LogCompactor compactor) {
        this.log = log;
        this.reader = reader;
        this.flush = flush;
        this.compactor = compactor;
        this.setAside = new SetAsideBatches(log);
    }

    /**
     * Repairs what the sources allow. Empty if the log changed meanwhile, so that the attempt must
     * be repeated.
     *
     * @param sources in the order of their kinds
     * @throws MlogException if the log is offline, or the disk is full
     */
    public Optional<RepairResult> attempt(Replica replica, List<BatchSource> sources, Loss loss) {
        long reports = log.health().reports();
        boolean reuse =
                loss == Loss.REPORT
                        && reports == surveyedReports
                        && surveys.stream().noneMatch(each -> each.intact().unreadable())
                        && ++attempts % ATTEMPTS_PER_SURVEY != 0;
        surveyedReports = reports;
        roll = replica.roll();
        log.health().forget(corruption -> segmentOf(corruption, log.segments().list()).isEmpty());
        List<Segment> held = new ArrayList<>();
        compactor.pause(true);
        try {
            if (isReported(log.segments().active(), log.segments().list())) {
                closeActive();
            }
            boolean compacted = replica.compacted() || compactor.reach() > 0;
            Segment[] list = log.segments().list();
            List<SurveyedSegment> all = new ArrayList<>();
            List<SurveyedSegment> corrupt = new ArrayList<>();
            for (Segment segment : list) {
                boolean reported = isReported(segment, list);
                if (reported || compacted) {
                    held.add(hold(segment));
                    SurveyedSegment survey = survey(segment, reuse);
                    all.add(survey);
                    if (reported || !survey.holes(log.startOffset()).isEmpty()) {
                        corrupt.add(survey);
                    }
                }
            }
            surveys = List.copyOf(all);
            RepairResult result =
                    new RepairAttempt(log, this, sources, compacted)
                            .run(corrupt, all, loss, replica.noneBelow());
            if (result == null) {
                surveyedReports = -1;
            }
            return Optional.ofNullable(result);
        } catch (IOException changed) {
            return Optional.empty();
        } finally {
            compactor.pause(false);
            held.forEach(Segment::release);
            log.dropped().reap();
            if (!log.health().isDamaged()) {
                surveys = List.of();
            }
        }
    }

    /** The files of the segments that were replaced since the last call. Thread of the attempts. */
    public List<String> takeRewritten() {
        List<String> files = List.copyOf(rewritten);
        rewritten.clear();
        return files;
    }

    /** How often corrupt segments were replaced since the log was opened. Does not block. */
    public long replacements() {
        return replacements.get();
    }

    private boolean isReported(Segment segment, Segment[] list) {
        return log.health().damages().stream()
                .anyMatch(corruption -> segmentOf(corruption, list).orElse(null) == segment);
    }

    /** Empty for corruption that has left the log, and for a small file that a start rebuilt. */
    private Optional<Segment> segmentOf(Damage corruption, Segment[] list) {
        int at = corruption.offset() < 0 ? -1 : LogSegments.floor(list, corruption.offset());
        for (int i = 0; i < list.length; i++) {
            if (list[i].path().toString().equals(corruption.file())) {
                at = i;
            }
        }
        return at >= 0 && endOf(list, at) > Math.max(list[at].baseOffset(), log.startOffset())
                ? Optional.of(list[at])
                : Optional.empty();
    }

    private static long endOf(Segment[] list, int at) {
        return at + 1 < list.length ? list[at + 1].baseOffset() : list[at].end().offset();
    }

    private void closeActive() throws RepairedSegment.Outdated {
        if (!roll.getAsBoolean()) {
            throw new RepairedSegment.Outdated();
        }
    }

    private static Segment hold(Segment segment) throws RepairedSegment.Outdated {
        if (!segment.retain()) {
            throw new RepairedSegment.Outdated();
        }
        return segment;
    }

    private SurveyedSegment survey(Segment segment, boolean reuse) throws IOException {
        log.health().check();
        int truncationCount = segment.truncationCount();
        BatchBoundary end = end(segment);
        for (SurveyedSegment known : reuse ? surveys : List.<SurveyedSegment>of()) {
            if (known.segment() == segment
                    && known.truncationCount() == truncationCount
                    && known.end().equals(end)) {
                return known;
            }
        }
        return new SurveyedSegment(
                segment, truncationCount, end, IntactBatches.of(segment, end, log.epochs()));
    }

    /** A corrupt segment can end before the next one begins. */
    private BatchBoundary end(Segment segment) throws RepairedSegment.Outdated {
        Segment[] list = log.segments().list();
        int at = LogSegments.floor(list, segment.baseOffset());
        if (at < 0 || list[at] != segment) {
            throw new RepairedSegment.Outdated();
        }
        BatchBoundary own = segment.end();
        return at + 1 < list.length ? new BatchBoundary(endOf(list, at), own.position()) : own;
    }

    /** Passes the intact batches of a segment to {@code sink}, in order. */
    void forEachRun(Segment segment, Consumer<ByteBuffer> sink) throws IOException {
        hold(segment);
        try {
            IntactBatches intact = survey(segment, false).intact();
            for (Run run : intact.runs()) {
                sink.accept(read(segment.file(), intact, run.from().offset(), Room.UNSHARED));
            }
        } finally {
            segment.release();
        }
    }

    /** Swaps the new segment in, with the steps of a compaction. */
    void replace(List<SurveyedSegment> old, RepairedSegment next, boolean keepCorrupt)
            throws IOException {
        List<Segment> segments = old.stream().map(SurveyedSegment::segment).toList();
        if (segments.getLast() == log.segments().active()) {
            closeActive();
        }
        flush.flush(); // The recovery point must leave the old segments.
        log.segments().closed().lock();
        try {
            for (SurveyedSegment each : old) {
                if (!log.isUnchanged(each.segment(), each.truncationCount())
                        || !end(each.segment()).equals(each.end())) {
                    throw new RepairedSegment.Outdated();
                }
            }
            log.health().check();
            if (keepCorrupt) {
                next.setAsideCorruptBytes(new SetAsideCopy(log.context(), reader));
            }
            Segment[] before = log.segments().list();
            // A disk may return the bytes later that it cannot read now.
            boolean keepFiles =
                    keepCorrupt && old.stream().anyMatch(each -> each.intact().unreadable());
            if (!compactor.replaceRepaired(segments, next.segment(), keepFiles)) {
                throw new RepairedSegment.Outdated();
            }
            replacements.incrementAndGet();
            rewritten.add(segments.getFirst().path().toString());
            log.health()
                    .forget(corruption ->
                            segmentOf(corruption, before).filter(segments::contains).isPresent());
        } finally {
            log.segments().closed().unlock();
        }
    }

    /** Durably sets aside corrupt bytes from outside this log, as {@code OFFSET-cut-N.log}. */
    public void setAsideCorrupt(StoreFile source, Run hole) throws IOException {
        log.health().check();
        new SetAsideCopy(log.context(), reader).setAsideCorrupt(source, hole);
    }

    ByteBuffer read(long offset) throws IOException {
        return read(offset, Room.UNSHARED);
    }

    /** Reads the log as {@link BatchSource.Reader#read} describes, also after corrupt batches. */
    public ByteBuffer read(long offset, Room room) throws IOException {
        long next = Math.max(offset, log.startOffset());
        while (next < log.endOffset()) {
            try {
                return readVerified(next, room);
            } catch (MlogException failure) {
                if (failure.code() != ErrorCode.CORRUPT_MESSAGE
                        && failure.code() != ErrorCode.STORAGE_ERROR) {
                    throw failure;
                }
                SurveyedSegment survey = surveyWith(next);
                Segment segment = hold(survey.segment());
                try {
                    ByteBuffer batches = read(segment.file(), survey.intact(), next, room);
                    if (batches.hasRemaining()) {
                        return batches;
                    }
                } finally {
                    segment.release();
                }
                next = survey.end().offset();
            }
        }
        return ByteBuffer.allocate(0);
    }

    private ByteBuffer readVerified(long offset, Room room) throws IOException {
        RecordsSlice slice = reader.read(offset, IntactBatches.RUN_BYTES, Long.MAX_VALUE, true);
        try {
            room.take(slice.sizeBytes());
            ByteBuffer batches = ByteBuffer.allocate(slice.sizeBytes());
            slice.read(0, batches);
            return batches.flip();
        } finally {
            slice.release();
        }
    }

    private SurveyedSegment surveyWith(long offset) throws IOException {
        Segment[] list = log.segments().list();
        Segment segment = hold(list[Math.max(0, LogSegments.floor(list, offset))]);
        try {
            SurveyedSegment survey = survey(segment, true);
            if (survey.end().offset() <= offset) {
                throw new RepairedSegment.Outdated();
            }
            if (!surveys.contains(survey)) {
                surveys =
                        Stream.concat(
                                        surveys.stream().filter(each -> each.segment() != segment),
                                        Stream.of(survey))
                                .toList();
            }
            return survey;
        } finally {
            segment.release();
        }
    }

    /** Reads the files {@code OFFSET-cut-N.log} as {@link BatchSource.Reader#read} describes. */
    public ByteBuffer readSetAside(long offset, int leaderEpoch, Room room) throws IOException {
        log.health().check();
        return setAside.read(offset, leaderEpoch, room);
    }

    /** The batches from {@code offset} on in the first run that ends after it, checked again. */
    static ByteBuffer read(StoreFile file, IntactBatches intact, long offset, Room room)
            throws IOException {
        for (Run run : intact.runs()) {
            if (run.to().offset() > offset) {
                room.take(run.sizeBytes());
                ByteBuffer batches =
                        IntactBatches.bytes(file, run.from().position(), run.sizeBytes());
                if (CopiedRun.check(batches, run.from().offset(), -1, Integer.MAX_VALUE).end()
                        < batches.limit()) {
                    throw new RepairedSegment.Outdated();
                }
                return RepairedSegment.from(batches, offset);
            }
        }
        return ByteBuffer.allocate(0);
    }
}
