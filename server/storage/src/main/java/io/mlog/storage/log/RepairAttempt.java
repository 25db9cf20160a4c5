package io.mlog.storage.log;

import io.mlog.model.OffsetGap;
import io.mlog.records.BatchHeader;
import io.mlog.storage.file.NoDescriptorException;
import io.mlog.storage.log.BatchSource.Kind;
import io.mlog.storage.log.LogRepair.Loss;
import io.mlog.storage.segment.IntactBatches.Run;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to replace the corrupt segments of a log (decision 51). The sources are first read
 * without writing, so an attempt that cannot succeed does not copy a segment. One use, one thread;
 * blocks.
 */
final class RepairAttempt {
    private static final Logger LOG = LoggerFactory.getLogger(RepairAttempt.class);

    private final LogState log;
    private final LogRepair repair;
    private final List<BatchSource> sources;
    private final boolean compacted;
    private final Copies copies;
    private final List<OffsetGap> missing = new ArrayList<>();
    private final List<OffsetGap> accepted = new ArrayList<>();
    private boolean replaced;

    /** A sink that only notes the missing offsets. */
    private final class Trial implements Copies.Sink {
        private final List<OffsetGap> lacking = new ArrayList<>();

        @Override
        public void batches(ByteBuffer batches) {
            log.health().check();
        }

        @Override
        public void missing(OffsetGap offsets) {
            if (!lacking.isEmpty() && lacking.getLast().to() == offsets.from()) {
                int last = lacking.size() - 1;
                lacking.set(last, new OffsetGap(lacking.get(last).from(), offsets.to()));
            } else {
                lacking.add(offsets);
            }
        }
    }

    RepairAttempt(LogState log, LogRepair repair, List<BatchSource> sources, boolean compacted) {
        this.log = log;
        this.repair = repair;
        this.sources = sources;
        this.compacted = compacted;
        this.copies = new Copies(log.epochs(), log.startOffset(), compacted);
    }

    /**
     * Returns null if the log or a source has changed meanwhile.
     *
     * @param corrupt closed segments in offset order, which the caller holds
     * @param all the surveys of the whole log if it is compacted
     */
    @Nullable RepairResult run(
            List<SurveyedSegment> corrupt, List<SurveyedSegment> all, Loss loss, long noneBelow) {
        String obstacle = "";
        try {
            List<SurveyedSegment> left =
                    compacted ? repairCompacted(corrupt, all) : repair(corrupt);
            if (loss == Loss.FORCE || (loss == Loss.ACCEPT && copies.unreachable().isEmpty())) {
                for (SurveyedSegment each : left) {
                    acceptLoss(each, loss, noneBelow);
                }
                missing.clear();
            }
        } catch (RepairedSegment.Outdated
                | CompactedSplice.Rejected
                | NoDescriptorException
                | ClosedChannelException _) {
            return null;
        } catch (IOException failure) {
            obstacle = String.valueOf(failure.getMessage());
        }
        return new RepairResult(
                List.copyOf(missing),
                List.copyOf(accepted),
                missing.isEmpty() ? List.of() : copies.unreachable(),
                obstacle);
    }

    /** Returns the segments that stay corrupt. */
    private List<SurveyedSegment> repair(List<SurveyedSegment> corrupt) throws IOException {
        List<SurveyedSegment> left = new ArrayList<>();
        for (SurveyedSegment each : corrupt) {
            List<BatchSource> usable = agreeing(each);
            Trial trial = new Trial();
            copyHoles(each, usable, trial);
            if (trial.lacking.isEmpty()) {
                try (var next = new RepairedSegment(log, copies, List.of(each), _ -> {})) {
                    next.write(
                            copies.startOffset(),
                            (from, to) -> copies.copy(from, to, usable, next));
                    replace(List.of(each), next, next.isFilledWithGap());
                }
            } else {
                missing.addAll(trial.lacking);
                left.add(each);
            }
        }
        return left;
    }

    private void copyHoles(SurveyedSegment own, List<BatchSource> from, Copies.Sink sink)
            throws IOException {
        for (Run hole : own.holes(copies.startOffset())) {
            copies.copy(hole.from().offset(), hole.to().offset(), from, sink);
        }
    }

    /**
     * Omits set-aside files that differ from an intact batch next to a hole. A link's source can
     * have used the same offsets and leader epochs twice.
     */
    private List<BatchSource> agreeing(SurveyedSegment own) {
        return sources.stream()
                .map(source ->
                        source.kind() != Kind.SET_ASIDE
                                ? source
                                : new BatchSource(
                                        source.name(),
                                        Kind.SET_ASIDE,
                                        (offset, epoch) ->
                                                readIfAgreeing(source, own, offset, epoch)))
                .toList();
    }

    private ByteBuffer readIfAgreeing(
            BatchSource setAside, SurveyedSegment own, long offset, int epoch) throws IOException {
        ByteBuffer batches = setAside.reader().read(offset, epoch);
        for (Run hole : own.holes(copies.startOffset())) {
            long from = hole.from().offset();
            long to = hole.to().offset();
            if (batches.hasRemaining()
                    && from <= offset
                    && offset < to
                    && (differs(setAside, from - 1) || differs(setAside, to))) {
                return ByteBuffer.allocate(0);
            }
        }
        return batches;
    }

    private boolean differs(BatchSource setAside, long offset) throws IOException {
        if (offset < copies.startOffset()) {
            return false;
        }
        ByteBuffer own = repair.read(offset);
        ByteBuffer other = setAside.reader().read(offset, copies.epochs().epochAt(offset)).slice();
        return own.hasRemaining()
                && other.limit() >= BatchHeader.SIZE
                && BatchHeader.baseOffset(own, 0) <= offset
                && BatchHeader.baseOffset(other, 0) <= offset
                && BatchHeader.crc(own, 0) != BatchHeader.crc(other, 0);
    }

    /** Goes backwards, because a hole may hide the removal of an earlier record's tombstone. */
    private List<SurveyedSegment> repairCompacted(
            List<SurveyedSegment> corrupt, List<SurveyedSegment> all) throws IOException {
        long compactedEnd =
                all.stream().mapToLong(each -> each.intact().compactedEnd()).max().orElse(0);
        List<SurveyedSegment> left = new ArrayList<>(corrupt);
        for (int i = corrupt.size() - 1; i >= 0; i--) {
            SurveyedSegment each = corrupt.get(i);
            List<Run> holes = each.holes(copies.startOffset());
            if (splice(each, compactedEnd)) {
                left.remove(i);
            }
            if (!holes.isEmpty()) {
                compactedEnd = Math.max(compactedEnd, holes.getLast().to().offset());
            }
        }
        if (left.isEmpty()) {
            return left;
        }
        if (replaced) {
            throw new RepairedSegment.Outdated();
        }
        if (replaceStart(all, compactedEnd)) {
            left.clear();
        }
        for (SurveyedSegment each : left) {
            for (Run hole : each.holes(copies.startOffset())) {
                long from = Math.max(hole.from().offset(), copies.startOffset());
                missing.add(new OffsetGap(from, hole.to().offset()));
            }
        }
        return left;
    }

    private boolean splice(SurveyedSegment own, long compactedEnd) throws IOException {
        List<List<BatchSource>> choices = new ArrayList<>(List.of(List.of()));
        agreeing(own).forEach(source -> choices.add(List.of(source)));
        for (List<BatchSource> choice : choices) {
            try {
                copyHoles(
                        own, choice, new CompactedSplice(own, copies.startOffset(), compactedEnd));
            } catch (CompactedSplice.Rejected _) {
                continue;
            }
            // The source may have compacted since the trial.
            var check = new CompactedSplice(own, copies.startOffset(), compactedEnd);
            try (var next = new RepairedSegment(log, copies, List.of(own), _ -> {})) {
                Copies.Sink checked =
                        new Copies.Sink() {
                            @Override
                            public void batches(ByteBuffer batches) throws IOException {
                                check.batches(batches);
                                next.batches(batches);
                            }

                            @Override
                            public void missing(OffsetGap offsets) throws IOException {
                                next.missing(offsets);
                            }
                        };
                next.write(
                        copies.startOffset(), (from, to) -> copies.copy(from, to, choice, checked));
                replace(List.of(own), next, false);
            }
            return true;
        }
        return false;
    }

    /**
     * Takes everything below {@code end} from one source, whose records and tombstones are
     * consistent with each other. This log has removed nothing after that offset.
     */
    private boolean replaceStart(List<SurveyedSegment> all, long end) throws IOException {
        List<SurveyedSegment> old =
                all.stream().filter(each -> each.segment().baseOffset() < end).toList();
        long base = old.getFirst().segment().baseOffset();
        for (BatchSource source : sources) {
            if (source.kind() == Kind.SET_ASIDE) {
                continue; // The files are from different times.
            }
            Trial trial = new Trial();
            copies.copy(base, end, List.of(source), trial);
            if (trial.lacking.isEmpty()) {
                if (old.getLast().end().offset() - base > Integer.MAX_VALUE) {
                    throw new Copies.Obstacle("the compacted offsets do not fit into one segment");
                }
                try (var next = new RepairedSegment(log, copies, old, _ -> {})) {
                    next.write(end, (from, to) -> copies.copy(from, to, List.of(source), next));
                    replace(old, next, false);
                }
                return true;
            }
        }
        return false;
    }

    /** No batch below {@code noneBelow} is transactional. */
    private void acceptLoss(SurveyedSegment own, Loss loss, long noneBelow) throws IOException {
        LostBatches lost = new LostBatches(copies);
        for (Segment earlier : log.segments().list()) {
            if (earlier.baseOffset() < own.segment().baseOffset()
                    && earlier.end().offset() > noneBelow) {
                repair.forEachRun(earlier, lost::follow);
            }
        }
        List<BatchSource> usable = compacted ? List.of() : agreeing(own);
        List<OffsetGap> givenUp = new ArrayList<>();
        try (var next = new RepairedSegment(log, copies, List.of(own), lost::follow)) {
            Copies.Sink filled =
                    new Copies.Sink() {
                        @Override
                        public void batches(ByteBuffer batches) throws IOException {
                            next.batches(batches);
                        }

                        @Override
                        public void missing(OffsetGap offsets) throws IOException {
                            if (loss != Loss.FORCE && !copies.unreachable().isEmpty()) {
                                throw new RepairedSegment.Outdated();
                            }
                            givenUp.add(offsets);
                            lost.fill(offsets, own, next);
                        }
                    };
            next.write(copies.startOffset(), (from, to) -> copies.copy(from, to, usable, filled));
            replace(List.of(own), next, true);
        }
        accepted.addAll(givenUp);
    }

    private void replace(List<SurveyedSegment> old, RepairedSegment next, boolean keepCorrupt)
            throws IOException {
        repair.replace(old, next, keepCorrupt);
        List<String> used = copies.takeUsed();
        LOG.warn(
                "replaced the corrupt segment {} with its intact batches{}",
                old.getLast().segment().path(),
                used.isEmpty() ? "" : " and those from " + String.join(", ", used));
        replaced = true;
    }
}
